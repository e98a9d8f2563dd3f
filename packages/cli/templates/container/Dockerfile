# Linux with Go, a C compiler for the race detector, Delve and raft-stress.
# The build context is the directory of raft-stress: a clone that has run once, or the npm package.
FROM node:24-trixie-slim AS raft-stress
WORKDIR /opt/raft-stress
# The compiled JavaScript runs on every system, but some dependencies do not.
COPY package.json ./
RUN npm install --omit=dev --ignore-scripts --workspaces=false --no-audit --no-fund
COPY *.md LICENSE ./
COPY bench bench
COPY docs docs
COPY examples examples
COPY mutants mutants
COPY packages/cli/README.md packages/cli/
COPY packages/cli/bin packages/cli/bin
COPY packages/cli/dist packages/cli/dist
COPY packages/cli/modules.d.ts packages/cli/
COPY packages/cli/src/api packages/cli/src/api
COPY packages/cli/templates packages/cli/templates
COPY packages/engine/README.md packages/engine/
COPY packages/engine/launcher packages/engine/launcher
COPY packages/engine/matcher packages/engine/matcher
COPY packages/engine/patcher packages/engine/patcher
COPY packages/engine/runtime packages/engine/runtime
COPY packages/go/README.md packages/go/
COPY packages/go/dist packages/go/dist
COPY packages/go/hooks packages/go/hooks
COPY packages/go/runtime packages/go/runtime
COPY packages/go-labs/README.md packages/go-labs/
COPY packages/go-labs/dist packages/go-labs/dist
COPY packages/go-labs/runtime packages/go-labs/runtime
COPY packages/go-servers/README.md packages/go-servers/
COPY packages/go-servers/runtime packages/go-servers/runtime
COPY packages/checks/README.md packages/checks/
COPY packages/harness/README.md packages/harness/
COPY packages/results/README.md packages/results/
COPY packages/timeline/README.md packages/timeline/
COPY packages/kv/dist packages/kv/dist
COPY packages/kv/src packages/kv/src
COPY packages/raft/README.md packages/raft/
COPY packages/raft/dist packages/raft/dist
COPY packages/raft/src packages/raft/src
COPY packages/report/dist packages/report/dist
RUN chmod +x packages/cli/bin/raft-stress.mjs

FROM golang:1.26-trixie
# The image turns this off. A module that needs a newer Go then downloads it into the cache volume.
ENV GOTOOLCHAIN=auto
RUN go install github.com/go-delve/delve/cmd/dlv@v1.27.2
# The mounted files belong to another user, so Git would refuse them, and with it `go build`.
RUN git config --system safe.directory '*'
COPY --from=raft-stress /usr/local/bin/node /usr/local/bin/node
COPY --from=raft-stress /opt/raft-stress /opt/raft-stress
RUN ln -s /opt/raft-stress/packages/cli/bin/raft-stress.mjs /usr/local/bin/raft-stress
WORKDIR /lab
CMD ["bash"]

# On macOS and Windows, raft-stress prints a `docker compose run` command that uses this file.
name: raft-stress
services:
  linux:
    build:
      context: ../../../..
      dockerfile: packages/cli/templates/container/Dockerfile
    init: true
    # For Delve.
    cap_add: [SYS_PTRACE]
    # The compiled standard library and the downloaded modules outlive the container.
    volumes:
      - cache:/root/.cache
      - modules:/go/pkg/mod
volumes:
  cache:
  modules:

import type { Members } from "./api.ts";
import type { Progress } from "./progress.ts";

/** A set of voters: those except this server, 1 if this server is one, and how many must agree. */
interface Quorum {
  readonly peers: readonly Progress[];
  readonly own: 0 | 1;
  readonly majority: number;
}

/** A configuration as one server uses it. */
export class Group {
  readonly members: Members;
  /** The other members, in order: those to which a leader sends its log. */
  readonly peers: readonly Progress[];
  private readonly quorums: readonly Quorum[];
  /** Whether this server is a majority of each set of voters. */
  readonly isAlone: boolean;

  constructor(members: Members, me: number, peers: readonly Progress[]) {
    const { voterSets, learners } = members;
    this.members = members;
    this.peers = peers.filter(
      ({ server }) => isVoter(members, server) || learners.includes(server),
    );
    this.quorums = Array.from(voterSets, (voters) => ({
      peers: peers.filter(({ server }) => voters.includes(server)),
      own: voters.includes(me) ? 1 : 0,
      majority: Math.floor(voters.length / 2) + 1,
    }));
    this.isAlone = this.hasMajority(() => false);
  }

  /** Whether this server and the peers that agree are a majority of each set of voters. */
  hasMajority(agrees: (peer: Progress) => boolean): boolean {
    return this.quorums.every(({ peers, own, majority }) => {
      let count: number = own;
      for (let i = 0; i < peers.length; i++) if (agrees(peers[i]!)) count += 1;
      return count >= majority;
    });
  }
}

export function isVoter({ voterSets }: Members, server: number): boolean {
  return voterSets.some((voters) => voters.includes(server));
}

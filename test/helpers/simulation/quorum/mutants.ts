/** A bug to plant in the quorum: `find` occurs once in `file` (in broker-core/broker/consensus) and is replaced. */
export interface Mutant {
  readonly name: string
  readonly file: string
  readonly find: string
  readonly replace: string
  /** The seed that last found it, if that was not one of the first. It is tried first, which saves the seeds before it. */
  readonly seed?: number
}

/**
 * Each of these breaks a promise of the quorum, and the runs with random faults must notice. Two other bugs need rare
 * coincidences, so only unit tests catch them: commits by counting copies of records from an earlier epoch, and a restarted
 * leader that votes in its old epoch.
 */
export const quorumMutants: readonly Mutant[] = [
  {
    name: 'votes twice in one epoch',
    seed: 3,
    file: 'quorum-state.ts',
    find: 'if (role.voted !== undefined) return isVoteFor(role.voted, question.candidate)',
    replace: 'if (role.voted !== undefined && isVoteFor(role.voted, question.candidate)) return true',
  },
  {
    name: 'votes for a log that is behind',
    file: 'quorum-state.ts',
    find: 'const upToDate = isAtLeast(question.lastOffset, ownEnd)',
    replace: 'const upToDate = true',
  },
  {
    name: 'compares logs by length alone',
    seed: 39,
    file: 'quorum-state.ts',
    find: 'log.epoch > other.epoch || (log.epoch === other.epoch && log.endOffset >= other.endOffset)',
    replace: 'log.endOffset >= other.endOffset',
  },
  {
    name: 'a resigned leader, or a candidate, votes for others',
    seed: 8,
    file: 'quorum-state.ts',
    find: "if (role.kind !== 'unattached' && role.kind !== 'prospective') return false\n  if (role.voted !== undefined)",
    replace:
      "if (role.kind === 'leader' || role.kind === 'follower') return false\n  if (!('voted' in role)) return upToDate\n  if (role.voted !== undefined)",
  },
  {
    name: 'forgets its vote over a restart',
    seed: 91,
    file: 'quorum-state.ts',
    find: 'const { voted } = state',
    replace: 'const voted = undefined',
  },
  {
    name: 'persists votes late: only once there is a leader',
    seed: 91,
    file: 'core.ts',
    find: 'if (!isSameElection(before, after))',
    replace: 'if (after.leaderId >= 0)',
  },
  {
    name: 'one vote of three is a majority',
    file: 'election.ts',
    find: 'const majority = majorityOf(voters)',
    replace: 'const majority = majorityOf(voters) - 1',
  },
  {
    name: 'counts answers to an earlier request',
    seed: 4,
    file: 'election.ts',
    find: 'const isOver = () => core.roleVersion !== roleVersion || core.stopped',
    replace: "const isOver = () => (core.role.kind !== 'candidate' && core.role.kind !== 'prospective') || core.stopped",
  },
  {
    name: 'commits what the leader alone has',
    seed: 7,
    file: 'leader-progress.ts',
    find: 'const candidate = ends.sort((a, b) => b - a)[majorityOf(options.voters()) - 1] ?? -1',
    replace: 'const candidate = Math.max(...ends)',
  },
  {
    name: 'counts itself before its log is durable',
    seed: 6,
    file: 'leading.ts',
    find: 'core.options.log.flush()\n    leading.progress.recordOwn(core.options.log.flushedOffset)',
    replace: 'leading.progress.recordOwn(core.options.log.endOffset)',
  },
  {
    name: 'a follower fetches more before its log is durable',
    file: 'following.ts',
    find: '  log.appendRecords(records)\n  log.flush()',
    replace: '  log.appendRecords(records)',
  },
  {
    name: 'does not check whether the logs diverge',
    seed: 3,
    file: 'leading.ts',
    find: 'if (own.epoch !== lastFetchedEpoch || own.endOffset < fetchOffset) return { divergingEpoch: own }',
    replace: '',
  },
  {
    name: 'sends its own epoch instead of that of its last record',
    seed: 3,
    file: 'replies.ts',
    find: 'lastFetchedEpoch: end.epoch',
    replace: 'lastFetchedEpoch: core.role.epoch',
  },
  {
    name: 'does not truncate',
    seed: 4,
    file: 'following.ts',
    find: '  log.truncateTo(to)\n',
    replace: '',
  },
  {
    name: 'truncates one batch too little',
    seed: 4,
    file: 'following.ts',
    find: '  log.truncateTo(to)',
    replace: '  log.truncateTo(to + 1)',
  },
  {
    name: 'gives up what is committed when its log diverges',
    seed: 15,
    file: 'following.ts',
    find: '  log.truncateTo(to)',
    replace: '  log.truncateTo(log.startOffset)',
  },
  {
    name: 'serves records that are not committed',
    seed: 11,
    file: 'delivery.ts',
    find: 'this.#log.readBatches(this.#delivered, this.#highWatermark, deliveryBytesMax)',
    replace: 'this.#log.readBatches(this.#delivered, this.#log.endOffset, deliveryBytesMax)',
  },
  {
    name: 'confirms a write when leadership is lost',
    seed: 3,
    file: 'delivery.ts',
    find: 'for (const waiter of lost) waiter.resolve(false)',
    replace: 'for (const waiter of lost) waiter.resolve(true)',
  },
  {
    name: 'confirms a write before it is committed',
    seed: 3,
    file: 'delivery.ts',
    find: 'if (this.#delivered > offset) return Promise.resolve(true)',
    replace: 'if (this.#log.endOffset > offset) return Promise.resolve(true)',
  },
  {
    name: 'makes decisions before it knows what earlier leaders committed',
    file: 'delivery.ts',
    find: 'const isReady = ownEpochStartOffset === undefined || this.#delivered > ownEpochStartOffset',
    replace: 'const isReady = true',
  },
  {
    name: 'a candidate does not open a new epoch',
    file: 'election.ts',
    find: "core.become({ kind: 'candidate', epoch: role.epoch + 1 })",
    replace: "core.become({ kind: 'candidate', epoch: role.epoch })",
  },
  {
    name: 'nodes that lost their leader never grant pre-votes',
    file: 'quorum-state.ts',
    find: "if (question.preVote) return upToDate && role.kind !== 'leader' && !(role.kind === 'follower' && hasFetched)",
    replace: "if (question.preVote) return upToDate && role.kind === 'unattached'",
  },
  {
    name: "accepts the leader's watermark beyond its own log",
    seed: 4,
    file: 'following.ts',
    find: 'core.advanceHighWatermark(Math.min(answer.highWatermark, log.endOffset))',
    replace: 'core.advanceHighWatermark(log.endOffset)',
  },
  {
    name: 'changes the epoch without storing it',
    file: 'core.ts',
    find: 'if (!isSameElection(before, after))',
    replace: 'if (before.voted?.id !== after.voted?.id && after.voted === undefined)',
  },
  {
    name: 'a leader appends to an epoch that it no longer leads',
    file: 'leading.ts',
    find: 'const lastOffset = core.options.log.appendValues(values, epoch)',
    replace: 'const lastOffset = core.options.log.appendValues(values, epoch - 1)',
  },
]

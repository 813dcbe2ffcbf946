import type { Mutant } from './mutants.ts'

/**
 * Bugs in the code that makes changes of the voters safe (KIP-853). Runs that change voters must notice them. Hundreds of seeds
 * do not find two others, which unit tests catch: a vote stored without its directory, and records fetched to an empty disk that
 * count for the lost one.
 */
export const voterMutants: readonly Mutant[] = [
  {
    name: 'uses the old voters until the new ones are committed',
    file: 'voter-history.ts',
    find: 'return this.#entries.at(-1)?.membership ?? this.#base',
    replace: 'return this.#entries.at(-2)?.membership ?? this.#base',
  },
  {
    name: 'changes the voters again before the last change is committed',
    seed: 84,
    file: 'voter-change-rules.ts',
    find: 'if (highWatermark <= membership.votersOffset)',
    replace: 'if (highWatermark < 0)',
  },
  {
    name: 'two changes at once',
    seed: 3,
    file: 'voter-change-rules.ts',
    find: 'export function checkChangeCanStart(state: LeaderState): ChangeOutcome | undefined {',
    replace:
      'export function checkChangeCanStart(state: LeaderState): ChangeOutcome | undefined {\n  if (state.highWatermark >= 0) return undefined',
  },
  {
    name: 'adds a voter and removes another in one step',
    file: 'voter-set.ts',
    find: 'voters.has(voter.id) ? undefined : voterSet([...voters.values(), voter])',
    replace: 'voters.has(voter.id) ? undefined : voterSet([...[...voters.values()].slice(1), voter])',
  },
  {
    name: 'votes as the disk that was lost',
    seed: 28,
    file: 'replies.ts',
    find: '(directoryId === zeroUuid || directoryId === core.self.directoryId)',
    replace: 'directoryId !== undefined',
  },
  {
    name: 'a node with another disk considers itself a voter',
    seed: 24,
    file: 'voter-set.ts',
    find: 'return voter !== undefined && (voter.directoryId === undefined || voter.directoryId === key.directoryId)',
    replace: 'return voter !== undefined',
  },
  {
    name: 'accepts a second directory of an id',
    seed: 21,
    file: 'voter-set.ts',
    find: 'voters.has(voter.id) ? undefined : voterSet([...voters.values(), voter])',
    replace: 'voterSet([...[...voters.values()].filter(each => each.id !== voter.id), voter])',
  },
  {
    name: 'counts the votes of former voters',
    seed: 7,
    file: 'election.ts',
    find: 'const { voters } = core.members',
    replace: 'const { voters } = core.members.below(1)',
  },
  {
    name: 'a candidate that is not a voter counts its own vote',
    seed: 7,
    file: 'election.ts',
    find: 'core.isVoter ? [[core.nodeId, core.self]] : []',
    replace: '[[core.nodeId, core.self]]',
  },
  {
    name: 'a removed leader continues',
    file: 'leading.ts',
    find: 'const hasLeft = (core: Core): boolean => !core.isVoter',
    replace: 'const hasLeft = (core: Core): boolean => core.epochNobodyHas !== undefined && !core.isVoter',
  },
  {
    name: 'a follower does not read the voters from its log',
    file: 'following.ts',
    find: '  core.onAppend()\n',
    replace: '',
  },
  {
    name: 'keeps voters that were truncated',
    seed: 8,
    file: 'following.ts',
    find: '  core.members.onTruncate(log.endOffset)\n',
    replace: '',
  },
  {
    name: 'forgets the voters of the log after a restart',
    file: 'members.ts',
    find: '    this.#scannedUpTo = log.startOffset\n    this.onAppend()\n',
    replace: '    this.#scannedUpTo = log.endOffset\n',
  },
  {
    name: 'a snapshot does not contain the voters',
    seed: 7,
    file: 'snapshots.ts',
    find: 'kraftVersion === 0\n          ? []',
    replace: 'kraftVersion >= 0\n          ? []',
  },
  {
    name: 'a snapshot from the leader does not change the voters',
    seed: 51,
    file: 'members.ts',
    find: 'this.#history.restartAt(id.endOffset, log.readSnapshotMembership(id))',
    replace: 'if (this.#scannedUpTo === 0) this.#history.restartAt(id.endOffset, log.readSnapshotMembership(id))',
  },
  {
    name: 'confirms a change before it is committed',
    seed: 8,
    file: 'voter-change.ts',
    find: 'if (isCommitted === true) return acceptedChange',
    replace: 'if (isCommitted !== undefined) return acceptedChange',
  },
  {
    name: 'a new leader does not write its first voters',
    file: 'leading.ts',
    find: 'if (votersOffset < 0) return [first, { kind',
    replace: 'if (votersOffset < -1) return [first, { kind',
  },
]

/** Found in runs where controllers join by themselves (`autoJoins`). */
export const joiningMutants: readonly Mutant[] = [
  {
    name: 'does not remove its old directory before it joins',
    seed: 3,
    file: 'auto-join.ts',
    find: 'namesake === undefined',
    replace: 'namesake !== null',
  },
  {
    name: 'asks only once',
    seed: 3,
    file: 'following.ts',
    find: 'following.nextJoinMs = nowMs + core.timeouts.fetchTimeoutMs',
    replace: 'following.nextJoinMs = Number.POSITIVE_INFINITY',
  },
  {
    name: 'joins as the disk that was lost',
    seed: 4,
    file: 'following.ts',
    find: 'voterDirectoryId: directoryOnWire(own.directoryId)',
    replace: 'voterDirectoryId: directoryOnWire(core.members.below(1).voters.get(own.id)?.directoryId ?? own.directoryId)',
  },
]

/** Found in runs where leaders remove themselves repeatedly (`leadersLeave`); other runs of 250 seeds hardly ever find them. */
export const leavingMutants: readonly Mutant[] = [
  {
    name: 'a leader that removed itself still counts itself',
    seed: 9,
    file: 'leader-progress.ts',
    find: 'const ends = all().map(voter => entryOfVoter(voter)?.endOffset ?? -1)',
    replace:
      'const ends = [own.endOffset, ...all().filter(voter => voter.id !== self.id).map(voter => entryOfVoter(voter)?.endOffset ?? -1)]',
  },
  {
    name: 'a removed voter does not become a candidate, though only its log may contain the removal',
    seed: 3,
    file: 'members.ts',
    find: 'return this.isVoter() || (offset',
    replace: 'return this.isVoter() || (offset < 0 && offset',
  },
]

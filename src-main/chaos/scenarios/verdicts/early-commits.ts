// Finds the input records whose offsets a consumer group committed before their output was stored. A crash at that moment would lose them.
// Example: the commit of offset 18 was request 40 of a run, and the output for offset 17 was request 43. Offset 17 was committed early.
// `evidence.history` has the requests that the brokers have observed, and each request's `order` is its position among all of them.
// The history stores the names of topics and groups as hashes.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import { type ClientEvent, hashedPartitionKey, type LocatedRecord } from './run-evidence.ts'
import type { LinkedInput } from './link-records.ts'
import type { Evidence } from './verdict.ts'

interface EarlyCommits {
  /** How many inputs the group has committed, early or not. */
  readonly committedCount: number
  readonly earlyInputs: readonly LinkedInput[]
}

/** Each input has the `outputs` that the application has produced for it in `outputTopic`. */
export function findEarlyCommits(
  inputs: readonly LinkedInput[],
  group: string,
  outputTopic: string,
  evidence: Evidence,
): EarlyCommits {
  const findStoringRequest = createStoringRequestFinder(outputTopic, evidence)
  const isStoredBefore = (output: LocatedRecord, commit: ClientEvent): boolean => {
    const storingRequest = findStoringRequest(output)
    return storingRequest !== undefined && storingRequest.order <= commit.order
  }
  const groupCommits = evidence.history.commits.filter(it => it.group === nameHash(group))
  const committedInputs = pairWithCommits(inputs, groupCommits)
  const earlyInputs = committedInputs
    .filter(({ input, commit }) => !input.outputs.some(output => isStoredBefore(output, commit)))
    .map(it => it.input)
  return { committedCount: committedInputs.length, earlyInputs }
}

/**
 * Returns a function that finds the request that stored an output. That is its Produce request or, within a transaction, the first
 * request to commit that transaction.
 */
function createStoringRequestFinder(topic: string, { history }: Evidence): (output: LocatedRecord) => ClientEvent | undefined {
  const topicHash = nameHash(topic)
  const attempts = history.produced.filter(it => it.topic === topicHash)
  const attemptsByChecksum = groupedBy(attempts, it => it.checksum)
  return ({ log, record }) => {
    const attemptsWithSameContent = attemptsByChecksum.get(record.checksum) ?? []
    // An attempt that was never acknowledged has no offset, but may have stored the record too.
    const attempt =
      attemptsWithSameContent.find(it => it.partition === log.partition && it.offset === record.offset) ??
      attemptsWithSameContent[0]
    return attempt?.commitAttempt ?? attempt
  }
}

interface CommittedInput {
  readonly input: LinkedInput
  readonly commit: ClientEvent
}

/** Pairs each input with the first commit beyond its offset. Inputs that were never committed are left out. */
function pairWithCommits(inputs: readonly LinkedInput[], commits: readonly ClientEvent[]): CommittedInput[] {
  const commitsByPartition = groupedBy(commits, hashedPartitionKey)
  const pairs: CommittedInput[] = []
  for (const [log, partitionInputs] of groupedBy(inputs, it => it.log)) {
    const partitionCommits = commitsByPartition.get(hashedPartitionKey(log)) ?? []
    let commitIndex = 0
    for (const input of partitionInputs.toSorted((a, b) => a.record.offset - b.record.offset)) {
      // Skips the commits that do not cover this input. They cannot cover a later input either.
      let commit = partitionCommits[commitIndex]
      while (commit !== undefined && commit.offset <= input.record.offset) commit = partitionCommits[++commitIndex]
      if (commit !== undefined) pairs.push({ input, commit })
    }
  }
  return pairs
}

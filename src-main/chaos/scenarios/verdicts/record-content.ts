// Matches the attempts to produce a record, which the brokers have observed during a chaos scenario, with the records in the logs.
// A failed attempt has no offset, so they are matched by their *content*: their topic, and the checksum of their key and value.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import { type ClientEvent, type LocatedRecord, listLoggedRecords } from './run-evidence.ts'
import type { Evidence } from './verdict.ts'

/** An attempt names its topic by the hash of the name. */
export const toContentKey = ({ topic, checksum }: ClientEvent): string => `${topic} ${checksum}`

/** Groups stored records by the same keys as `toContentKey` gives their attempts. */
export function groupByContent(records: readonly LocatedRecord[], { logs }: Evidence): Map<string, LocatedRecord[]> {
  const topicHashes = new Map(logs.map(log => [log, nameHash(log.topic)]))
  return groupedBy(records, ({ log, record }) => `${topicHashes.get(log)} ${record.checksum}`)
}

/** Records that are visible to consumers and have the same content, with the last attempt to produce that content. */
interface StoredContent {
  readonly records: readonly LocatedRecord[]
  readonly lastAttempt: ClientEvent
}

/** Leaves out the records that match none of the attempts, such as the scenario's own input. */
export function listStoredContents(attempts: readonly ClientEvent[], evidence: Evidence): StoredContent[] {
  const lastAttemptsByContent = new Map(attempts.map(it => [toContentKey(it), it]))
  return [...groupByContent(listLoggedRecords(evidence.logs, 'visible'), evidence)].flatMap(([content, records]) => {
    const lastAttempt = lastAttemptsByContent.get(content)
    return lastAttempt === undefined ? [] : [{ records, lastAttempt }]
  })
}

// Builds the views of the KRaft metadata log: the list of its records, and the cluster's state at any offset, through which the user
// can step. A *subject* names an object that records change, such as `topic orders` or `broker 2`.
import type { MetadataState, MetadataLogRecord, MetadataRecords } from '../../contract/views/metadata.ts'
import { findRecordIndex, type MetadataHistory } from './metadata-history.ts'
import { listMetadataSections } from './metadata-sections.ts'
import { subjectsOf, jsonOf, summarizeRecord, type TopicNamesById } from './record-descriptions.ts'

interface RecordsRequest {
  /** Only records before this offset. Null starts at the end of the log. */
  readonly before: number | null
  /** Only records that change this subject. Null includes all records. */
  readonly subject: string | null
  /** A text that one of a record's subjects must contain. */
  readonly find?: string
  readonly count: number
}

/** Records of the metadata log, newest first: either all of them, or those that changed the requested subject. */
export function listMetadataRecords(
  history: MetadataHistory,
  { before, subject, find = '', count }: RecordsRequest,
): MetadataRecords {
  const names = collectTopicNames(history)
  const searchText = find.toLowerCase()
  const found: MetadataLogRecord[] = []
  let at = findRecordIndex(history.records, before ?? history.endOffset)
  // One record more than requested is collected, to find out whether there are earlier ones.
  while (at > 0 && found.length <= count) {
    at -= 1
    const { record, ...position } = history.records[at] as (typeof history.records)[number]
    const subjects = subjectsOf(record, names)
    if (subject !== null && !subjects.includes(subject)) continue
    if (searchText !== '' && !subjects.some(it => it.toLowerCase().includes(searchText))) continue
    found.push({ ...position, type: record.type, subjects, summary: summarizeRecord(record, names), json: jsonOf(record) })
  }
  return { records: found.slice(0, count), hasEarlier: found.length > count }
}

/** Names of all topics that exist or have existed. */
function collectTopicNames({ start, records }: MetadataHistory): TopicNamesById {
  const names = new Map([...start.topicsById].map(([id, { name }]) => [id, name]))
  for (const { record } of records) if (record.type === 'TopicRecord') names.set(record.topicId, record.name)
  return names
}

/** The metadata of the cluster before an offset, or the current metadata if `before` is null. */
export function describeMetadataState(
  history: MetadataHistory,
  { before, find }: { readonly before: number | null; readonly find: string },
): MetadataState {
  const offset = Math.min(Math.max(before ?? history.endOffset, history.start.offset), history.endOffset)
  const image = history.imageBefore(offset)
  const { records, start } = history
  // `records` has only the records that change something, so their offsets have gaps.
  const appliedCount = findRecordIndex(records, offset)
  const lastApplied = records[appliedCount - 1]
  /** Returns the offset of the state to which the first `count` records have been applied. */
  const findOffsetAfter = (count: number): number => {
    const lastRecord = records[count - 1]
    return lastRecord === undefined ? start.offset : lastRecord.offset + 1
  }
  return {
    offset,
    startOffset: history.start.offset,
    endOffset: history.endOffset,
    atMs: lastApplied?.atMs ?? null,
    // The offsets for stepping back and forward by one record.
    earlierOffset: lastApplied === undefined ? null : findOffsetAfter(appliedCount - 1),
    laterOffset: appliedCount < records.length ? findOffsetAfter(appliedCount + 1) : null,
    changedUntil: findOffsetAfter(records.length),
    // The subjects that the last step has changed. They are only shown for a state at a chosen offset.
    changed: before === null || lastApplied === undefined ? [] : subjectsOf(lastApplied.record, collectTopicNames(history)),
    sections: listMetadataSections(image, find),
  }
}

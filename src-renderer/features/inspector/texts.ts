import { formatBytes, formatCount, plural } from '../../../src-main/shared/text/numbers.ts'

const ordinalEndings: Readonly<Record<number, string>> = { 1: 'st', 2: 'nd', 3: 'rd' }

const ordinal = (number: number): string => {
  const isTeen = number % 100 >= 11 && number % 100 <= 13
  const ending = isTeen ? 'th' : (ordinalEndings[number % 10] ?? 'th')
  return `${formatCount(number)}${ending}`
}

/** The texts of the inspector, the panel with the details of the selected record, in the order in which users see them. */
export const texts = {
  name: 'Inspector',
  close: 'Close the inspector',

  /** The toolbar. */
  bar: {
    name: 'Parts of the record',
    value: 'Value',
    key: 'Key',
    headers: 'Headers',
    history: 'History',
    batch: 'Batch',
    location: 'Disk',
    hints: { batch: 'producer, leader epoch, CRC', location: 'segment file' },
    above: 'Record above',
    below: 'Record below',
    decoder: (part: string) => `Decoder for the ${part}`,
    invalidJson: 'Invalid JSON',
    maximize: 'Maximize the inspector',
    view: 'Show as',
    text: 'Text',
    tree: 'Tree',
    find: 'Find in text',
    noText: 'No text to search',
    wrap: 'Wrap lines',
    bytes: 'Bytes',
    loading: 'Loading the record',
    damaged: 'The record is damaged',
    compare: 'Compare',
    compareWithMarked: 'Compare with marked',
    compareHint: 'Compare with another record',
    markedHint: 'Marked. Now select another record.',
    copy: 'Copy',
    resend: 'Edit and resend',
    resendFailed: 'The record could not be opened for editing',
  },

  copy: {
    isNull: (part: string) => `The ${part} is null`,
    value: 'Value',
    asShown: 'Value as shown',
    notDecoded: 'The value cannot be decoded',
    key: 'Key',
    json: 'Record as JSON',
    record: 'Record',
    valueHex: 'Value as hex',
    valueBase64: 'Value as Base64',
    keyHex: 'Key as hex',
    copied: (what: string) => `Copied: ${what.toLowerCase()}`,
    failed: 'Could not copy',
  },

  /** The view of one *part* of the record: its key, its value or a header. */
  part: {
    header: (name: string) => `Header ${name}`,
    empty: (part: string) => `${part} is empty`,
    emptyHint: 'Its length is 0 bytes.',
    tombstone: 'Tombstone: the value is null',
    tombstoneHint: 'In a compacted topic, it deletes the key. Elsewhere, it is a record without a value.',
    null: (part: string) => `${part} is null`,
    nullHint: (part: string) => `This record has no ${part.toLowerCase()}.`,
    unreadable: (decoder: string, reason: string) => `${decoder} cannot decode this: ${reason}`,
    damaged: (offsets: string, reason: string, position: string | undefined) =>
      `${offsets} cannot be read: ${reason}. The bytes found there${position === undefined ? '' : ` (${position})`} are shown below.`,
    /** A poison record does not fit the format that the topic's records usually have, so consumers may fail on it. */
    marker: (kind: string) =>
      `This offset holds ${kind === 'other' ? 'a control record' : `a transaction’s ${kind} marker`}. Consumers never receive it.`,
    aborted: 'This record’s transaction was aborted, so read_committed consumers skip it.',
    poison: 'Poison record.',
    /** Used in the next two texts if the schema's subject is unknown. */
    itsSchema: 'its schema',
    misfit: (schema: string, problem: string) => `This does not match ${schema}: ${problem}`,
    unchecked: (schema: string, reason: string) => `Not validated against ${schema}: ${reason}`,
    longText: 'Long text',
    first: (characters: number, bytes: number) => `First ${formatCount(characters)} characters of ${formatBytes(bytes)}`,
    loaded: (characters: number, total: number) => `${formatCount(characters)} of ${formatCount(total)} characters`,
    noMatchYet: ': the match may be further down',
    progress: 'Loaded',
    tooLong: 'Too long to show in full. Export the record instead.',
    stop: 'Stop',
    loadMore: 'Load more',
    loadAll: 'Load all',
  },

  tree: {
    name: (part: string) => `Fields of the ${part}`,
    /** Describes a collapsed node. A `range` only groups the children of a large node. `isCut` means that the value is truncated. */
    summary(kind: 'object' | 'array' | 'range', count: number, { isCut, isEmbedded }: { isCut: boolean; isEmbedded: boolean }) {
      const amount = `${isCut ? 'at least ' : ''}${plural(count, kind === 'object' ? 'field' : 'item')}`
      return kind === 'range' ? '' : `${isEmbedded ? 'JSON in a string, ' : ''}${amount}`
    },
    filter: 'Filter by this',
    exclude: 'Exclude',
    more: 'More actions',
    addColumn: 'Add column',
    copyPath: 'Copy path',
    copiedPath: 'Copied the path',
    notWhole: 'This row has only a part of the value',
    longPath: 'The path is too long for a query',
  },

  bytes: {
    of: (part: string) => `Bytes of the ${part}`,
    copied: 'Copied bytes as hex',
    copiedPartly: (copied: number, selected: number) =>
      `Copied only the first ${formatCount(copied)} of ${plural(selected, 'byte')} as hex`,
    selected: 'Selected bytes',
    at: (offset: number, count: number) => `at ${formatCount(offset)} (0x${offset.toString(16)}) · ${plural(count, 'byte')}`,
    littleEndian: 'Little-endian',
    wholeValue: 'the whole value',
    notUtf8: 'not UTF-8',
  },

  headers: {
    rowNoun: 'header',
    none: 'No headers',
    noneHint: 'This record has no headers.',
    name: 'Name',
    value: 'Value',
    decoder: 'Decoder',
    size: 'Size',
    copyName: 'Copy name',
    copiedName: 'Copied the name',
    copyValue: 'Copy value',
  },

  /** Who produced the record, and which groups have committed past it. */
  parties: {
    by: 'Producer',
    author: (name: string, batchSize: number) => (batchSize === 1 ? name : `${name}, in a batch of ${formatCount(batchSize)}`),
    committedBy: 'Committed by',
    committedHint: 'The committed offset is past this record. The group has consumed or skipped it.',
    incomplete: 'Groups',
    notCommittedBy: 'Not committed by',
    notCommittedHint: 'The committed offset is not past this record. The group may still have consumed it.',
    groups: (named: readonly string[], more: number) =>
      `${named.join(', ')}${more === 0 ? '' : ` and ${formatCount(more)} more`}`,
  },
  /** The labels of the record's and the batch's metadata. */
  facts: {
    name: 'Record details',
    record: 'Record',
    keySchema: 'Key schema',
    valueSchema: 'Value schema',
    schema: (subject: string, version: number) => `${subject} version ${version}`,
    written: 'Timestamp',
    sinceEpoch: (ms: number) => `${ms} ms since 1970`,
    /** For a timestamp that seems to be in another unit than milliseconds: labels the time that it would then mean. */
    likely: (unit: string) => `If ${unit}`,
    timestampType: 'Timestamp type',
    timestampTypes: { create: 'create time', append: 'log append time', none: 'no timestamp' },
    leaderEpoch: 'Leader epoch',
    compression: 'Compression',
    crc: 'CRC',
    crcOk: 'ok',
    crcWrong: 'invalid',
    size: 'Size',
    sizeHint: 'Uncompressed size of the key, value and headers, and the batch’s compression ratio',
    transaction: 'Transaction',
    marker: (kind: string) => `${kind} marker`,
    aborted: 'aborted',
    open: 'open',
    committed: 'committed',
    none: 'none',
    baseOffset: 'Base offset',
    lastOffset: 'Last offset',
    records: 'Records',
    sizeOnDisk: 'Size on disk',
    uncompressed: 'Uncompressed',
    magic: 'Format (magic)',
    crc32c: 'CRC-32C',
    producerId: 'Producer ID',
    producerEpoch: 'Producer epoch',
    firstSequence: 'First sequence',
    recordSequence: 'Record sequence',
    transactional: 'Transactional',
    control: 'Control batch',
    yes: 'yes',
    no: 'no',
    firstTimestamp: 'First timestamp',
    latestTimestamp: 'Latest timestamp',
  },

  /** Where the record is on each broker's disk, and the steps by which a broker finds it. */
  location: {
    copies: 'Replicas of the record',
    copyNoun: 'replica',
    broker: 'Broker',
    role: 'Role',
    leader: 'leader',
    follower: 'follower',
    directory: 'Directory',
    segment: 'Segment',
    position: 'Position',
    copyPath: 'Copy path',
    copiedPath: 'Copied the path',
    none: 'No broker has this partition.',
    missing: (broker: number, reason: string) => `Broker ${broker}: ${reason}.`,
    steps: 'How the broker finds it',
    openStorage: 'Show in Storage',
    active: 'active',
    closed: 'closed',
    segments: (count: number) => plural(count, 'segment'),
    entryAt: (position: number) => `index entry at ${formatCount(position)}`,
    scanned: (bytes: number) => `scanned ${formatBytes(bytes)}`,
    batchAt: (from: number, to: number) => `batch ${formatCount(from)} to ${formatCount(to)}`,
    index: 'Index',
    noEntries: 'no entries on disk yet: the scan starts at the beginning of the segment',
    noneBefore: (entries: number) =>
      `none of ${plural(entries, 'entry', 'entries')} comes before it: the scan starts at the beginning of the segment`,
    entry: (entry: number, entries: number, offset: number, position: number) =>
      `entry ${formatCount(entry)} of ${plural(entries, 'entry', 'entries')}: offset ${formatCount(offset)} at position ${formatCount(position)}`,
    newerInMemory: '; newer entries are still in memory',
    scan: 'Scan',
    noScan: 'not needed: the entry points to the batch',
    skipped: (batches: number, bytes: number) => `${plural(batches, 'batch', 'batches')} (${formatBytes(bytes)}) skipped`,
    batch: 'Batch',
    batchStep: (position: number, bytes: number, from: number, to: number) =>
      `position ${formatCount(position)}, ${formatCount(bytes)} bytes: offsets ${formatCount(from)} to ${formatCount(to)}`,
    record: 'Record',
    recordStep: (index: number) => `${ordinal(index + 1)} offset in the batch`,
  },

  compare: {
    title: 'Compare two records',
    parts: 'Parts to compare',
    cut: 'Only the first 262,144 characters are compared.',
  },

  change: {
    name: 'Change of the selected key',
    history: 'History of this key',
    close: 'Close the comparison',
  },

  /** All records with the same key. Each is a *version* of that key. */
  history: {
    title: (key: string) => `History of ${key}`,
    versions: 'Versions',
    searching: (done: number) => `searching, ${Math.floor(done * 100)}%`,
    count: (count: number, isCut: boolean) => `${isCut ? 'the newest ' : ''}${plural(count, 'version')}`,
    offset: (offset: number) => `offset ${formatCount(offset)}`,
    deleted: 'deleted',
    first: 'This is the oldest version still in the topic.',
    states: {
      latest: 'latest',
      superseded: 'will be compacted',
      kept: 'not compacted yet',
      replaced: 'replaced',
    },
    stateHints: {
      latest: 'Compaction keeps the latest version of each key',
      superseded: 'There is a newer version, so the next pass of the log cleaner removes this one',
      kept: 'There is a newer version, but the segment is still active, so the log cleaner skips it',
      replaced: 'There is a newer version. This topic is not compacted, so this one stays until retention deletes it',
    },
  },
} as const

import type { RejectionCode } from '../../../../src-main/contract/failure.ts'
import { formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import { formatList } from '../../../../src-main/shared/text/lists.ts'
import type { CopyPreview } from '../../../../src-main/contract/views/copy.ts'

const describeSelected = (count: number): string =>
  count === 1 ? 'The selected record' : `The ${formatCount(count)} selected records`

/** The texts of export, import and copy, in the order in which users see them. */
export const texts = {
  /** The menu and the export dialog. The other dialogs share some of these texts. Each format has a label and a hint. */
  transfer: {
    menu: 'Export and import',
    export: 'Export…',
    import: 'Import…',
    exportTitle: (topic: string) => `Export ${topic}`,
    records: 'Records',
    selected: describeSelected,
    listed: (count: number) => (count === 1 ? 'The listed record' : `The ${formatCount(count)} listed records`),
    captured: (count: number) => `The ${count === 1 ? 'record' : `${formatCount(count)} records`} captured since Clear`,
    noScope: 'Choose the records first.',
    /** `range` is null if the search is not limited. */
    matches: (filter: string, range: string | null) => `All matches of ${filter}${range === null ? '' : ` (${range})`}`,
    asTable: (range: string) => `Same range as the table: ${range}`,
    all: 'The whole topic, all partitions',
    allOfSet: 'All records of these topics',
    allTopics: 'all topics',
    format: 'Format',
    purpose: 'Purpose',
    purposes: { reading: 'For reading', importing: 'For importing' },
    decoded: 'Keys, values and headers are decoded.',
    exact: 'Keeps the exact bytes of keys, values and headers, in Base64, and each partition’s order.',
    formats: {
      jsonl: ['JSON lines', 'one record per line'],
      csv: ['CSV', 'for a spreadsheet'],
    },
    layout: {
      asListed: 'Same order as the table.',
      newestFirst: 'Newest first.',
      oldestFirst: 'Oldest first.',
      sortedBy: (title: string, descending: boolean) => `Sorted by ${title}, ${descending ? 'descending' : 'ascending'}.`,
      columns: (titles: readonly string[]) => `Columns: ${titles.join(', ')}.`,
    },
    importFormats: {
      jsonl: ['JSON', 'one object per line, or an array; from kcat and other tools too'],
      csv: ['CSV', 'a spreadsheet table with any separator'],
      raw: ['Raw (JSON lines with Base64)', 'exported for importing'],
      text: ['Text', 'each line is a value'],
    },
    file: 'File',
    folder: (folder: string) => `A path on the computer that runs Brokerbench. Without a folder, the file goes to ${folder}`,
    ownFolder: 'in the data directory',
    exists: 'A file with this name already exists. Replace it, or enter another name.',
    replace: 'Replace it',
    startExport: 'Export',
  },

  import: {
    notImported: (file: string) => `${file} cannot be imported`,
    title: (topic: string) => `Import into ${topic}`,
    start: 'Import',
    startCount: (records: number) => `Import ${plural(records, 'record')}`,
    noFile: 'Choose a file first.',
    reading: 'Reading the file…',
    noRecords: 'The file has no records.',
    choose: 'Choose…',
    noValue: 'Choose the column that has the value.',
    pathHint: 'A path on the computer that runs Brokerbench. A name without a folder refers to the exports folder.',
    topics: {
      found(topics: readonly string[], isWhole: boolean) {
        const names = formatList(
          topics.map(topic => topic || 'an unnamed topic'),
          8,
        )
        return isWhole
          ? `The file has records of ${plural(topics.length, 'topic')}: ${names}.`
          : `The start of the file has records of ${names}. The rest may have other topics.`
      },
      source: (topic: string) => `Records for ${topic}`,
      none: 'None',
      recordsOf: (topic: string) => (topic === '' ? 'Records without a topic' : `Records of ${topic}`),
      all: 'Records of all topics',
      readAll: 'Read the whole file to list all topics',
      other: (topic: string, records: number, isWhole: boolean) =>
        `Import the records of ${topic} into ${topic} (${isWhole ? '' : 'at least '}${formatCount(records)})`,
      choose: (topic: string) => `Choose the records for ${topic}, or tick another topic.`,
      noRecords: (topic: string) => `The file has no records of ${topic}.`,
    },
    partitions: 'Partitions',
    partitionChoices: {
      auto: { label: 'Automatic', hint: 'as in the file, unless that would split the topic’s keys' },
      keep: { label: 'As in the file' },
      'by-key': { label: 'By key' },
    },
    encode: 'Encode in the topic’s format',
    skipsRefused: 'Skip rejected records',
    isConfirmed: 'Import rejected records anyway',
    keepTimestamp: 'Keep the file’s timestamps instead of using the current time',
    encoding: 'Encoding',
    chooseEncoding: 'Choose the encoding in which the text looks right.',
    encodingHints: {
      littleEndian: 'little endian',
      bigEndian: 'big endian',
      western: 'Western Europe',
      central: 'Central Europe',
      cyrillic: 'Cyrillic',
      chinese: 'Chinese, including GBK',
      traditional: 'Traditional Chinese',
      japanese: 'Japanese',
      korean: 'Korean',
    },
    separator: 'Separator',
    separators: { commas: 'Commas', semicolons: 'Semicolons', tabs: 'Tabs', bars: 'Pipes' },
    notation: 'Notation',
    notations: {
      auto: { label: 'Detect' },
      avro: { label: 'Avro’s JSON encoding', hint: 'from kafka-avro-console-consumer or kcat' },
      plain: { label: 'Plain JSON', hint: 'decimals are numbers' },
    },
    dates: 'Dates',
    dateOrders: { auto: 'Detect', dayFirst: 'Day first', monthFirst: 'Month first' },
    hasNames: 'The first row contains the column names',
    parts: { key: 'Key', value: 'Value', headers: 'Headers', partition: 'Partition', timestamp: 'Time' },
    wholeRow: 'The whole row',
    wholeObject: 'The whole object',
    wholeHint: 'as JSON',
    none: 'None',
    noneHint: 'every record is a tombstone',
    skipTotal: (line: number) => `Skip line ${line}, which looks like a total`,
    removeApostrophe: (line: number) => `Remove the leading apostrophes that spreadsheets add, as on line ${line}`,
    mixedAsText: 'Import mixed columns as text',
    mixedColumnHint: 'Correct the cell, or choose above to import such columns as text.',
    preview: 'Records to import',
    firstRecords: 'First records',
    correctFile: 'Correct the file to import it.',
    rejectionHints: {
      'no-such-partition': 'Under “Partitions”, choose “By key”, or add partitions to the topic.',
      'unknown-partitioner':
        'To partition by key, select “Import rejected records anyway”. If the topic has all of the file’s partitions, you can choose “As in the file” under “Partitions” instead.',
      retention: 'Clear “Keep the file’s timestamps”, or raise the topic’s retention.ms.',
      timestamp: 'Clear “Keep the file’s timestamps”, or change that setting of the topic.',
    } as Readonly<Partial<Record<RejectionCode, string>>>,
    unclear: (question: string) => `${question} Check the preview below, and change the settings above if it is wrong.`,
    noneBefore: 'No records before it.',
    countBefore: (records: number) => `${plural(records, 'record')} before it`,
    countFirst: (records: number) => `The first ${plural(records, 'record')} of the file`,
    count: (records: number) => plural(records, 'record'),
    allKeys: 'all with a key',
    noKeys: 'none with a key',
    withoutKey: (records: number) => `${formatCount(records)} without a key`,
    nullValues: (records: number) => `, ${formatCount(records)} with a null value`,
    line: 'Line',
    anyPartition: 'any',
    byKey: 'by key',
    now: 'now',
    noKey: 'none',
    emptyText: 'empty string',
  },

  copy: {
    ask: 'Copy to…',
    title: (topic: string) => `Copy records of ${topic}`,
    selected(rows: readonly { readonly partition: number; readonly offset: number }[]) {
      if (rows.length > 2) return describeSelected(rows.length)
      const positions = rows.map(({ partition, offset }) => `partition ${partition}, offset ${formatCount(offset)}`)
      return `${rows.length === 1 ? 'This record' : 'These records'}: ${positions.join('; ')}`
    },
    fewerThanChosen: (records: number, chosen: number) =>
      `Only ${formatCount(records)} of ${plural(chosen, 'record')} can be copied. The rest were deleted, aborted or skipped.`,
    offsets: 'A range of offsets',
    offsetFields: {
      partition: { label: 'Partition', placeholder: 'all' },
      firstOffset: { label: 'First offset', placeholder: 'oldest' },
      lastOffset: { label: 'Last offset', placeholder: 'newest' },
    },
    connection: 'To connection',
    topic: 'To topic',
    topicHint: 'existing or new',
    rate: 'Records per second',
    noRate: 'no limit',
    options: {
      keepTimestamp: 'Keep timestamps',
      withSchemas: 'Copy schemas too',
      encode: 'Encode in the topic’s format',
      skipsRefused: 'Skip rejected records',
      isConfirmed: 'Copy rejected records anyway',
    },
    placement: 'Partitions',
    placements: [
      { value: 'auto', label: 'Automatic' },
      { value: 'source', label: 'As in the source' },
      { value: 'key', label: 'By key' },
    ],
    noConnection: 'All connections are read-only. Allow changes on a connection to copy records to it.',
    noTopic: 'Enter the target topic.',
    badTopic: 'A topic name can contain up to 249 letters, digits, dots, underscores and hyphens.',
    badOffsets: 'Partition and offsets must be whole numbers.',
    lastBeforeFirst: 'The last offset is before the first.',
    badRate: 'The rate must be a whole number from 1 to 100,000,000.',
    shiftTimestamp: 'Shift timestamps instead of using the current time',
    reading: 'Reading the records…',
    noRecords: 'There are no records to copy. Records of aborted transactions are never copied.',
    summary(preview: CopyPreview, topic: string) {
      // The preview of a large copy checks only the first records. The size of the offset range is then an upper bound for the total.
      const { records: checkedCount, isWhole: areAllChecked, offsetsTotal, target } = preview
      const count = areAllChecked ? plural(checkedCount, 'record') : `Up to ${plural(offsetsTotal, 'record')}`
      const destination = target.exists
        ? topic
        : `the new topic ${topic}, with ${plural(target.partitionCount, 'partition')} and a retention that keeps them`
      const partitioning = target.keepsPartitions ? 'Each record keeps its partition.' : 'Records are partitioned by key.'
      const checkedNote = areAllChecked ? '' : ` The first ${formatCount(checkedCount)} were checked.`
      return `${count} will go to ${destination}. ${partitioning}${checkedNote}`
    },
    from: 'From',
    start(records: number | undefined, isNewTopic: boolean) {
      const action = isNewTopic ? 'Create topic and copy' : 'Copy'
      return records === undefined || records === 0 ? action : `${action} ${plural(records, 'record')}`
    },
    runTitle: (from: string, to: string, connection: string | undefined) =>
      `Copy ${from} to ${to}${connection === undefined ? '' : ` of ${connection}`}`,
    needsReview: 'The records have new names, which may be private. Review them to see the preview.',
    reviewNames: 'Review new names…',
    confirmAndPreview: 'Confirm and preview',
    confirmNames: 'Confirm and copy',
    skipRefused: 'Skip them',
    confirm: 'Copy anyway',
    open: 'Open target topic',
  },

  /** The menu's entry, and how a slice differs from the list from which it was started. */
  slice: {
    take: 'Take a slice…',
    sinceClear: 'since the list was cleared',
    untilStop: 'until Live was stopped',
    offsets: (offsets: string) => `offsets ${offsets}`,
    openTransactions: 'A slice leaves out the records of open transactions, and those after them.',
    droppedLiveRows: 'The slice ends with the range, so it lacks the records that Live has added.',
    periodOfMatches: 'The search has read only parts of its topics, so the slice covers the period of the listed matches.',
    droppedDecoders:
      'The slice detects the formats of these topics, so the query may match other records than with your decoders.',
  },

  /** The progress and the result of a running export, import or copy. */
  transferState: {
    names: { export: 'Export', import: 'Import', copy: 'Copy' },
    task: {
      export: (topic: string) => `Exporting ${topic}`,
      import: (topic: string) => `Importing into ${topic}`,
      copy: (topic: string) => `Copying ${topic}`,
    },
    checking: 'Checking the whole file. Nothing has been written yet.',
    checkingRest: 'Checking which records of the file have been imported…',
    checkingCopy: 'Checking the records and the target…',
    sorting: 'Sorting…',
    running: { export: 'Writing…', import: 'Sending…', copy: 'Copying…' },
    done: { export: 'Export complete.', import: 'All records were acknowledged.', copy: 'Copy finished.' },
    incomplete: (name: string) => `${name} incomplete: some selected records are missing.`,
    incompleteTitle: (name: string, topic: string) => `${name} of ${topic} is incomplete`,
    cancelled: {
      export: 'Cancelled. No file was written.',
      import: 'Cancelled. Records that were already sent stay in the topic.',
      copy: 'Stopped. Records that were already copied stay in the target.',
    },
    failed: 'Failed.',
    missingRows: (missing: number, chosen: number) =>
      `Export incomplete: the file lacks ${formatCount(missing)} of ${plural(chosen, 'record')}.`,
    starting: 'starting',
    records: (count: number) => plural(count, 'record'),
    scanned: (count: number, total: number | null) =>
      `${formatCount(count)}${total === null ? '' : ` of about ${formatCount(total)}`} scanned`,
    recordsOf: (count: number, total: number) => `${formatCount(count)} of about ${plural(total, 'record')}`,
    note: (note: string) => `Note: ${note}${/[.?]$/.test(note) ? '' : '.'}`,
    writtenTo: 'Written to',
    readFrom: 'Read from',
    copyPath: 'Copy path',
    copiedPath: 'Copied the path',
    /** Shown after a failure. `verb` is "import" or "copy". */
    rest: (verb: string) =>
      `You can ${verb} the rest. Brokerbench first checks which records have arrived, so none are duplicated or skipped.`,
    exported: (records: number, topic: string) => `Exported ${plural(records, 'record')} from ${topic}`,
    imported: (records: number, topic: string) => `Imported ${plural(records, 'record')} into ${topic}`,
    copied: (records: number, topic: string) => `Copied ${plural(records, 'record')} to ${topic}`,
    needsReview: (topic: string) => `The copy of ${topic} has names to review`,
    howToReview: 'To review them and continue, choose Export › Copy to… in that topic.',
    failedTitle: {
      export: (topic: string) => `Export of ${topic} failed`,
      import: (topic: string) => `Import into ${topic} failed`,
      copy: (topic: string) => `Copy of ${topic} failed`,
    },
    cancel: { export: 'Cancel export', import: 'Cancel import', copy: 'Stop' },
    background: 'Continue in the background',
    close: 'Done',
    startOver: 'Start over',
    change: 'Edit and retry',
    discard: 'Discard',
    continue: { import: 'Import the rest', copy: 'Copy the rest' },
  },
} as const

/** Masking may shift the records' timestamps. The new topic then gets unlimited retention, so that they are not deleted as too old. */

import { formatCount, formatDuration, plural } from '../../../../src-main/shared/text/numbers.ts'

/** The texts of the topic search, in the order in which users see them. */
export const texts = {
  scan: {
    name: 'Search this topic',
    options: 'Search options',
    placeholder: 'Search for words or field:value',
    start: 'Search',
    searchForText: 'Search for this text',
    startHint: 'Search the topic from the start position (Enter)',
    stop: 'Stop',
    recent: 'Recent searches',
    stopAfter: 'Stop after',
    hits: (count: number) => plural(count, 'match', 'matches'),
    ofLoaded: (rows: number) => `of ${formatCount(rows)} loaded`,
    ofHits: (hits: number) => `of ${plural(hits, 'match', 'matches')}`,
    hitsFor: (filter: string) => `for ${filter}`,
    found: 'found',
    among: (records: number, isDone: boolean) => `in ${plural(records, 'record')}${isDone ? '' : ' so far'}`,
    task: (topic: string) => `searching ${topic}`,
  },

  /** How a filter is named in menus and titles. */
  scanRange: {
    wholeTopic: 'the whole topic',
    fromOffset: (offset: number) => `from offset ${formatCount(offset)}`,
    offsetRanges: 'between the chosen offsets',
    fromOffsets: 'from the chosen offsets',
    from: (time: string) => `from ${time}`,
    until: (time: string) => `until ${time}`,
  },

  scanState: {
    name: 'Search progress',
    running: 'Searching…',
    left: (offsets: number, hasGaps: boolean, ms: number | null) =>
      `${hasGaps ? 'Up to ' : ''}${formatCount(offsets)} left${ms === null ? '' : `, about ${formatDuration(ms)}`}`,
    nothing: 'This range has no records.',
    done: (records: number, topics: number | undefined, note: string | null) =>
      `Done: ${plural(records, 'record')} searched${topics === undefined ? '' : ` in ${plural(topics, 'topic')}`}${note === null ? '' : `; ${note}`}`,
    limit: (rows: number) => `Stopped at the maximum of ${plural(rows, 'match', 'matches')}. Narrow your search.`,
    stopped: 'Stopped.',
    failed: (reason: string) => `The search stopped early: ${reason}`,
    filterFailed: 'the filter failed',
    clusterFailed: 'the cluster stopped responding',
    older: 'Search older records',
    newer: 'Search newer records',
    resume: 'Resume',
    rest: 'Search the rest',
    wholeTopic: 'Search the whole topic',
    wholeSet: 'Search all records',
    details: 'Search details',
    detailsHint: (progress: string) => `${progress}\nClick for details`,
    range: (range: string) => `Range: ${range}`,
    scanned: (records: number) => `${formatCount(records)} searched`,
    percent: (share: number) => `${Math.floor(share * 100)}%`,
    offsets: 'Offsets',
    scannedColumn: 'Searched',
    doneColumn: 'Done',
  },

  newRecords: {
    search: (offsets: number) => `Search up to ${plural(offsets, 'new record')}`,
    searchHint:
      'Adds the matches that have arrived since. The count includes transaction markers, and aborted or compacted records.',
    searchLate: 'Search for records that arrived late',
    unknown: 'Could not check for new records',
    replaced: 'Outdated: search again',
    replacedHint: 'The topic was recreated or truncated after this search.',
  },
} as const

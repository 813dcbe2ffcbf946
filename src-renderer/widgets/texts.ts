import { formatCount } from '../../src-main/shared/text/numbers.ts'

/** Lowercases a name for use within a sentence, unless it starts with an acronym: `Topics` becomes `topics`, and `ACLs` stays. */
const lowercaseUnlessAcronym = (name: string): string => (/^[A-Z]{2}/.test(name) ? name : name.toLowerCase())

/** Texts that are the same on every screen. */
export const texts = {
  copyCommand: 'Copy command',
  copyNamed: (what: string) => `Copy: ${what}`,
  commandCopied: 'Command copied',
  learnMore: 'Learn more',
  loading: 'Loading',
  retry: 'Retry',
  reloadFile: 'Reload file',
  editConnection: 'Edit connection',
  cancel: 'Cancel',
  close: 'Close',
  open: 'Open',
  unsupported: 'Not available on this cluster',
  partlyMissing: (parts: string) => `Some data could not be loaded: ${parts}`,
  asOf: (duration: string, reason: string) => `As of ${duration} ago: ${reason}`,
  typeToConfirm: (text: string) => `Type “${text}” to confirm`,
  showMore: (shown: number, all: number) => `Show more (${formatCount(shown)} of ${formatCount(all)} shown)`,

  discard: {
    title: 'Discard changes?',
    detail: 'What you entered in this form will be lost.',
    keep: 'Keep editing',
    action: 'Discard',
  },

  picker: {
    search: 'Search…',
    nothing: 'Nothing found.',
    suggestions: 'Suggestions',
  },

  clipboard: {
    copied: 'Copied',
    notCopied: 'Could not copy',
    notAllowed: 'Clipboard access was denied.',
  },

  table: {
    filter: (name: string) => `Filter ${lowercaseUnlessAcronym(name)}`,
    filterPlaceholder: (name: string, comparable?: string) =>
      `Filter ${lowercaseUnlessAcronym(name)}${comparable === undefined ? '…' : `, e.g. ${comparable}>100`}`,
    of: (shown: string, all: string) => `${shown} of ${all}`,
    noMatch: (noun: string, text: string) => `No ${noun} matches “${text}”.`,
    columns: 'Columns',
    resetColumns: 'Reset columns',
    menuOf: (column: string) => `Options for ${column}`,
    widthOf: (column: string) => `Width of ${column}`,
    select: (name: string) => `Select ${name}`,
    selectAll: (noun: string) => `Select every ${noun}`,
    copyRows: 'Copy rows',
    copyAs: (format: string) => `Copy as ${format}`,
    copyAllAs: (format: string) => `Copy all as ${format}`,
    copyCell: 'Copy cell',
    copyRow: 'Copy row',
    copyColumn: 'Copy column',
    cellCopied: 'Cell copied',
    rowCopied: 'Row copied',
    rowsCopied: (rows: string, format: string) => `${rows} copied as ${format}`,
    cellsCopied: (cells: string) => `${cells} copied`,
    time: 'Time',
  },

  timeZone: {
    label: 'Time zone',
    named: (zone: string) => `Time zone: ${zone}`,
    system: (zone: string) => `System (${zone})`,
    search: 'Search for a city or an offset…',
    nothing: 'No such time zone.',
  },

  storage: {
    directoryFailed: (brokerId: number, path: string) =>
      `Broker ${brokerId}: log directory ${path} failed and stays offline until the broker restarts. Its replicas are out of sync.`,
    notCompacted: (brokerId: number, partition: string, error: string) =>
      `Broker ${brokerId}: compaction of ${partition} failed (${error}). It will not be compacted until the broker restarts.`,
    moreNotCompacted: (brokerId: number, partitions: string) => `Broker ${brokerId}: compaction also failed for ${partitions}.`,
    checking: (done: string, all: string, percent: number) => `checking ${done} of ${all} after an unclean shutdown, ${percent}%`,
  },

  recordTime: {
    none: 'This record has no timestamp.',
    zero: 'The timestamp is 0: the producer did not set one.',
    noDate: 'This number of milliseconds is not a valid date.',
    otherUnit: (unit: string, moment: string) => `Producers should send milliseconds. This looks like ${unit}: ${moment}.`,
  },
} as const

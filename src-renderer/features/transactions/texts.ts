import { formatCount, formatDuration, plural } from '../../../src-main/shared/text/numbers.ts'

const namedGroupsMax = 3

/** UI text for the Transactions page. Each `Basis` comment names the rules in docs/rules that the texts below it describe. */
export const texts = {
  page: 'Transactions',

  // For open transactions that hold back read_committed consumers.
  blocking: {
    others: 'Other blocking transactions',
    headline: (name: string, blocked: string) => `${name} is blocking ${blocked}.`,
    blockedNames: ([first = '', ...others]: readonly string[]) =>
      others.length === 0 ? first : `${first} and ${others.length === 1 ? others[0] : `${formatCount(others.length)} more`}`,
    groupOffsets: 'offset commits',
    waitingRecords: (records: number) => `${plural(records, 'record')} ${records === 1 ? 'is waiting' : 'are waiting'}.`,
    isOpenFor: (duration: string) => `It has been open for ${duration}.`,
    lastWrote: (duration: string) => `Its last record was produced ${duration} ago.`,
    noneBlocked: 'No consumers are blocked.',
    partlyKnown: 'Some data could not be loaded.',
    endedCounts: (committed: number, aborted: number) =>
      committed + aborted === 0 ? '' : `${plural(committed, 'transaction')} committed, ${formatCount(aborted)} aborted.`,
    notYetVisible: 'produced, but not yet visible',
    readableBefore: (offset: number) => `readable before offset ${formatCount(offset)}`,
    estimated: 'Estimated from the timestamps of the records',
    group: 'group',
    waitsAt: (offset: number) => `waiting at ${formatCount(offset)}`,
    waiting: (records: number) => plural(records, 'record'),
    abortedIn: (duration: string) => `times out in ${duration}`,
    // Basis: TXN-30, TXN-31
    explanation: 'Consumers with read_committed stop at the first record of an open transaction:',
    show: 'Show this transaction on the timeline',
    withoutId: {
      hanging: (owner: string) => `Hanging transaction of ${owner}`,
      unknown: (owner: string) => `Unknown transaction of ${owner}`,
    },
    producer: (id: number) => `producer ${id}`,
    records: (records: number, partitions: number) => `blocks ${plural(records, 'record')} in ${plural(partitions, 'partition')}`,
    onlyOffsets: 'blocks offset commits',
    alsoOffsets: 'It also blocks offset commits.',
    groups: (groups: readonly string[]) => {
      const names = groups.slice(0, namedGroupsMax).join(', ')
      const unnamedCount = groups.length - namedGroupsMax
      return `${groups.length === 1 ? 'group' : 'groups'} waiting: ${names}${unnamedCount > 0 ? ` +${unnamedCount}` : ''}`
    },
    from: (offset: number) => `from offset ${formatCount(offset)}`,
    morePartitions: (count: number) => `and ${plural(count, 'more partition')}.`,
    more: (count: number) => `${plural(count, 'more transaction')} with fewer waiting records`,
    abort: 'Abort…',
    // Why a transaction cannot be aborted, by its state; undefined if it can. The states are:
    // - `open`: it is in progress.
    // - `hanging`: no coordinator knows it, and its producer is idle.
    // - `ending`: its commit or abort markers are being written.
    // - `unclear`: no coordinator knows it, but its producer has produced recently.
    notAbortable: {
      open: undefined,
      hanging: undefined,
      ending: 'It is already committing or aborting',
      unclear: 'Its producer may still be active',
    },
    // Basis: TXN-10, TXN-13, TXN-20
    expectedEnd: {
      open: 'It ends when its producer commits or aborts it, or after its timeout.',
      openUntil: (duration: string) =>
        `If its producer does not end it, the coordinator aborts it in ${duration} (transaction.timeout.ms).`,
      overdue: 'Its timeout has passed, so the coordinator will abort it within seconds.',
      ending:
        'It is committing or aborting, but some partitions have no marker yet. The coordinator retries until they all have a leader.',
      hanging: 'No coordinator knows about this transaction, so it will never end. Abort it to unblock consumers.',
      knownProducer: (id: string) => `Its producer used transactional.id=${id}.`,
      unknownProducer: 'The brokers no longer know its producer. Its records may identify it.',
      unclear: (duration: string) =>
        `No coordinator knows about this transaction. If its producer stays idle, you can abort it in ${duration}.`,
    },
  },

  timeline: {
    title: 'Transactions over time',
    span: 'Time range',
    spans: { '30': '30 s', '120': '2 min', '600': '10 min', '3600': '1 h' },
    now: 'now',
    pause: 'Pause',
    resume: 'Resume',
    none: 'No transactions in this period',
    noneHint: 'Transactions appear here as soon as a producer with a transactional.id begins one.',
    more: (count: number) => `${plural(count, 'more ID')} not shown. Select one in the table to see it here.`,
    dropped: (time: string) => `Transactions before ${time} are not shown, because there are too many.`,
    onlyOpen: 'Only open transactions are shown, because the topic __transaction_state cannot be read:',
    legend: { open: 'open', committed: 'committed', aborted: 'aborted', ending: 'writing markers' },
    outcomes: { open: 'open', committed: 'committed', aborted: 'aborted' },
    oneTransaction: (id: string, outcome: string, ms: number) => `${id}: ${outcome}, ${formatDuration(ms)}`,
    severalTransactions: (id: string, count: number) => `${id}: ${plural(count, 'transaction')}`,
  },

  detail: {
    title: (id: string) => `Transaction of ${id}`,
    ifAborted: 'If you abort it now',
    openFirst: 'Open first record',
    close: 'Close',
    chart: 'The transaction over time, by partition',
    producer: 'Producer',
    producerText: (id: number, epoch: number) => `${id}, epoch ${epoch}`,
    began: 'Began',
    lasted: 'Duration',
    timeout: 'Timeout',
    outcome: 'Outcome',
    coordinator: 'Coordinator',
    offsets: 'Group offsets',
    // Basis: TXN-02, TXN-13
    reasons: {
      timeout: 'aborted by the coordinator after its timeout',
      fenced: 'aborted by an administrator, or by a new producer with this ID',
    },
    // Basis: TXN-06, TXN-10, TXN-12
    steps: {
      began: 'Transaction began',
      added: (names: string) => `Added ${names}`,
      records: (records: number, position: string) => `${plural(records, 'record')} to ${position}`,
      prepareCommit: 'Commit decided and logged by the coordinator',
      prepareAbort: 'Abort decided and logged by the coordinator',
      commit: (partition: string) => `Commit marker in ${partition}`,
      abort: (partition: string) => `Abort marker in ${partition}`,
      complete: 'Complete: all markers are written',
    },
    writesOmitted: 'Not all writes are shown.',
    moreSteps: (count: number) => `and ${plural(count, 'more step')}`,
    morePartitions: (count: number) => `and ${plural(count, 'more partition')}`,
    noHistory: 'It began before the displayed period, so its first steps are missing.',
    after: (ms: number) => `+${formatDuration(ms)}`,
  },

  table: {
    rowNoun: 'transactional ID',
    none: 'No transactional IDs to show',
    noneVisibleHint: 'The cluster has none, or this user lacks the Describe permission on them.',
    noneHint: 'Producers that set transactional.id appear here.',
    id: 'Transactional ID',
    state: 'State',
    age: 'Open for',
    ageHint: 'How long the current transaction has been open',
    timeout: 'Timeout',
    producer: 'Producer',
    epoch: 'Epoch',
    partitions: 'Partitions',
    coordinator: 'Coordinator',
    copyId: 'Copy the ID',
    copied: 'Transactional ID copied',
    abort: 'Abort the open transaction…',
    notOpen: 'No transaction is open',
    states: {
      Empty: 'idle',
      Ongoing: 'open',
      PrepareCommit: 'committing',
      PrepareAbort: 'aborting',
      CompleteCommit: 'committed',
      CompleteAbort: 'aborted',
    } as Readonly<Record<string, string>>,
  },

  abort: {
    noCandidate: 'No transaction is blocking consumers',
    noCandidateDetail: 'To abort another open transaction, use the menu of its row.',
    action: 'Abort transaction',
    summary:
      'Consumers skip its records, and continue up to the next open transaction. Its producer gets an error if it resumes.',
    done: 'Transaction aborted',
  },
} as const

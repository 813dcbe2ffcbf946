import { formatCount, nounAfter, plural } from '../../src-main/shared/text/numbers.ts'
import { topicViewNames } from '../navigation/object-texts.ts'

/** Every text of the shell: bars, tree, palette, and the frame of a topic. */
export const texts = {
  unreachable: 'Cannot reach Brokerbench',
  noToken: 'This browser is not signed in to Brokerbench',
  noTokenDetail:
    'In another tab, open the URL that Brokerbench printed at startup. It ends with #token=… and changes with every start. This page will then load automatically.',
  crashed: 'Something went wrong in this tab',
  crashedAgain: 'Reload this tab',
  treeWidth: 'Sidebar width',
  inspectorWidth: 'Inspector width',
  inspectorHeight: 'Inspector height',
  noTab: 'No tab is open',
  noTabDetail: 'Select a page in the sidebar, or type its name into “Find anything”.',

  connection: {
    label: 'Connection',
    none: 'No connection',
    onThisMachine: 'on this computer',
    all: 'Connections…',
  },

  tabs: {
    open: 'Open tabs',
    count: (count: number) => `${count} tabs`,
    modified: 'Unsaved changes',
    discardTitle: 'Discard unsaved changes?',
    discardDetail: (count: number) => `${count === 1 ? 'This tab has' : 'These tabs have'} changes that were not applied:`,
    discard: 'Discard and close',
    leftWidth: 'Width of the left tab',
    removedCluster: 'removed',
    noConnection: 'This connection no longer exists',
    noConnectionDetail: 'It was deleted, or it was temporary.',
    closeItsTabs: 'Close its tabs',
    close: (title: string) => `Close ${title}`,
  },

  tools: {
    palette: 'Find anything…',
    tree: 'Sidebar',
    lightTheme: 'Light theme',
    darkTheme: 'Dark theme',
    systemTheme: 'System theme',
    settings: 'Settings',
    labs: 'Labs',
    labsHint: 'See how Kafka works',
    closeMessage: 'Dismiss',
  },

  /** The banner that says whether a connection is read-only, and the dialog that allows changes. */
  band: {
    readOnly: 'read-only',
    writable: 'changes are allowed',
    allow: 'Allow changes…',
    lock: 'Make read-only',
    notLocked: 'Could not make the connection read-only',
    question: (name: string) => `Allow changes to ${name}?`,
    action: (name: string) => `Allow changes to ${name}`,
    allowed: 'Changes are allowed',
  },

  /** The banner for a cluster that cannot be reached. */
  lost: {
    since: (time: string) => `Disconnected since ${time}.`,
    never: 'Not connected yet.',
    lastAnswer: 'Showing the last known data.',
    check: 'Check the connection',
  },

  undelivered: { waiting: 'Waiting for a broker to deliver records.', cause: 'Its tiered storage may be slow or throttled.' },
  quota: {
    throttled: 'A quota on this cluster is throttling Brokerbench.',
    waiting: (seconds: number) => (seconds > 1 ? `Loading continues in ${seconds} s.` : 'Pages load more slowly.'),
  },

  keychain: { waiting: 'Waiting for the system keychain.', advice: 'Allow access if the keychain asks for it.' },

  /** Replaces the address and the metrics for an opened log directory. */
  filesOnly: 'files without a broker',

  status: {
    label: 'Status',
    openToContainers: 'Local cluster open to containers',
    workbenchLost: 'Brokerbench is not responding',
    notConnected: (name: string) => `${name}: not connected`,
    connecting: (name: string) => `${name}: connecting…`,
    states: { stopped: 'The cluster is stopped', stopping: 'The cluster is stopping', starting: 'The cluster is starting' },
    lastSeen: (duration: string) => `last seen ${duration} ago: `,
    heldUp: (duration: string) => `No new metrics for ${duration} while a fault is active`,
    written: (rate: string) => `${rate} ${nounAfter(rate, 'record')}/s produced`,
    read: (rate: string) => `${rate} ${nounAfter(rate, 'record')}/s consumed`,
    readHint: 'Based on committed offsets. If several groups consume a topic, their average is used.',
    cancel: (task: string) => `Cancel ${task}`,
  },

  numberedTabs: 'Tab by position',

  savedRecords: {
    title: 'Saved records',
    unreadable: 'Saved records and views cannot be read',
    send: (name: string) => `Send ${name}`,
    destination: (topic: string, connection: string) => `to ${topic} on ${connection}`,
    confirm: (isTombstone: boolean, topic: string, connection: string) =>
      `${isTombstone ? 'A tombstone' : 'One record'} will be produced to ${topic} on ${connection}.`,
    sendTo: (connection: string) => `Send to ${connection}`,
    sent: (name: string, topic: string, connection: string) => `Sent ${name} to ${topic} on ${connection}`,
    position: (partition: number, offset: number) =>
      `Partition ${partition}, ${offset < 0 ? 'not acknowledged (acks=0)' : `offset ${formatCount(offset)}`}`,
    show: 'Show record',
    failed: (name: string, topic: string, connection: string) => `Sending ${name} to ${topic} on ${connection} failed`,
  },

  palette: {
    label: 'Command palette',
    nothing: 'Nothing found.',
    capped: (heading: string, count: number) => `${heading} · first ${count}`,
    recent: 'Recent',
    tabPosition: (position: number) => `tab ${position}`,
    commands: 'Commands',
    link: 'Link',
    openLink: (page: string) => `Open ${page}`,
    linkElsewhere: (connection: string) => `unknown connection: opens in ${connection}`,
    topics: 'Topics',
    views: 'Saved views',
    view: (summary: string) => `view of ${summary}`,
    groups: 'Groups',
    subjects: 'Schemas',
    connectors: 'Connectors',
    connector: 'connector',
    actionsOfConnectors: 'Connector actions',
    manual: 'Best matches in the manual',
    onThisPage: 'On this page',
    goTo: 'Go to',
    actions: 'Actions',
    topic: 'topic',
    group: 'group',
    subject: 'schema',
    labs: 'Labs',
    questions: 'Common questions (add a name for another group or topic)',
    actionsOfTopics: 'Topic actions',
    actionsOfGroups: 'Group actions',
    actionsOfSubjects: 'Schema actions',
  },

  topic: {
    views: topicViewNames,
    viewsLabel: 'Topic views',
    showDeadLetters: 'Show as dead letters',
    openSchema: 'Open schema',
    addSchema: 'Add schema',
    moreSchemas: (count: number) => `${formatCount(count)} more`,
    produce: 'Produce',
    wholeExport: 'Exports the whole topic. To export a range or search results, use the menu above the messages.',
    partitions: (count: number) => plural(count, 'partition'),
    replication: (factor: number) => plural(factor, 'replica'),
    newPerSecond: (records: number) => `${formatCount(Math.round(records))} new/s`,
    internal: 'internal',
    gone: (topic: string) =>
      `Topic “${topic}” does not exist in this cluster. It may have been deleted. Records that are already loaded remain visible.`,
    closeTab: 'Close this tab',
  },
} as const

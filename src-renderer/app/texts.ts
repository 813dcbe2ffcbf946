import { formatCount, plural } from '../../src-main/contract/text/numbers.ts'

/** Every text of the shell: bars, tree, palette, and the frame of a topic. */
export const texts = {
  unreachable: 'The workbench cannot be reached',
  noToken: 'This browser is not signed in to the workbench',
  noTokenDetail:
    'Open the address that brokerbench printed when it started, in another tab. It ends with #token=…, and is new at every start. This page then opens by itself.',
  crashed: 'Something went wrong in this tab',
  crashedAgain: 'Reload this tab',
  treeWidth: 'Width of the tree',
  inspectorWidth: 'Width of the inspector',
  inspectorHeight: 'Height of the inspector',
  noTab: 'No tab is open',
  noTabDetail: 'Choose something on the left, or press Ctrl+K and type a name.',

  connection: {
    label: 'Connection',
    none: 'No connection',
    onThisMachine: 'on this computer',
    all: 'Connections…',
  },

  tabs: {
    open: 'Open tabs',
    closeOthers: 'Close the other tabs',
    more: (count: number) => `${count} more`,
    close: (title: string) => `Close ${title}`,
  },

  tools: {
    palette: 'Go to or do…',
    tree: 'Pages, topics, groups',
    lightTheme: 'Light theme',
    darkTheme: 'Dark theme',
    systemTheme: 'System theme',
    settings: 'Settings',
    labs: 'Labs',
    labsHint: 'See how Kafka works',
    closeMessage: 'Close this message',
  },

  band: {
    readOnly: 'read-only',
    writable: 'changes are allowed',
    allow: 'Allow changes…',
    lock: 'Make read-only',
    notLocked: 'It could not be made read-only',
    question: (name: string) => `Allow changes to ${name}?`,
    action: (name: string) => `Allow changes to ${name}`,
    what: (addresses: string) =>
      `You can then change topics, records, offsets and settings of ${addresses} from this window. Every change is kept in the audit log.`,
  },

  lost: {
    since: (time: string) => `No connection since ${time}.`,
    never: 'No connection yet.',
    lastAnswer: 'You see the last answers.',
    check: 'Check the connection',
  },

  tree: {
    label: 'This connection',
    showAll: 'Show all',
    create: 'Create a topic',
    fold: (part: string) => `Fold ${part}`,
    unfold: (part: string) => `Unfold ${part}`,
    showInternal: (count: number) => `Show internal (${count})`,
    hideInternal: (count: number) => `Hide internal (${count})`,
    more: (count: number) => `${count} more…`,
    favourite: (topic: string) => `Favourite ${topic}`,
  },

  /** Replaces the address and the metrics for an opened log directory. */
  filesOnly: 'files without a broker',

  status: {
    label: 'Status',
    workbenchLost: 'The workbench does not answer',
    connecting: (name: string) => `${name}: connecting…`,
    states: { stopped: 'The cluster is stopped', stopping: 'The cluster is stopping', starting: 'The cluster is starting' },
    lastSeen: (duration: string) => `last seen ${duration} ago: `,
    heldUp: (duration: string) => `No new figures for ${duration}, while a fault is on`,
    written: (rate: string) => `${rate} records/s written`,
    read: (rate: string) => `${rate} records/s read`,
    readHint: 'Measured by committed offsets. A topic that several groups read counts once, with their mean.',
    memory: 'Memory used by this app',
    cancel: (task: string) => `Cancel ${task}`,
  },

  keys: {
    title: 'Keyboard shortcuts',
    move: 'Move in a list',
    open: 'Open',
    ends: 'First and last row',
    close: 'Close, go back',
    palette: 'Go to or do…',
    closeTab: 'Close the tab',
    nextTab: 'Next tab',
    previousTab: 'Previous tab',
  },

  palette: {
    label: 'Command palette',
    nothing: 'Nothing found.',
    recent: 'Recent',
    link: 'Link',
    openLink: (page: string) => `Open ${page}`,
    linkElsewhere: (connection: string) => `unknown connection: opens in ${connection}`,
    topics: 'Topics',
    groups: 'Groups',
    subjects: 'Schemas',
    connectors: 'Connectors',
    connector: 'connector',
    actionsOfConnectors: 'Connectors: actions',
    onThisPage: 'On this page',
    goTo: 'Go to',
    actions: 'Actions',
    topic: 'topic',
    group: 'group',
    subject: 'schema',
    actionsOfTopics: 'Topics: actions',
    actionsOfGroups: 'Groups: actions',
    actionsOfSubjects: 'Schemas: actions',
  },

  topic: {
    views: {
      messages: 'Messages',
      'dead-letters': 'Dead letters',
      keys: 'Keys',
      partitions: 'Partitions',
      consumers: 'Groups',
      storage: 'Storage',
      config: 'Settings',
    },
    viewsLabel: 'Views of the topic',
    schemas: 'Schemas',
    addSchema: 'Add schema',
    addSchemaHint: 'Make one from the newest records',
    moreSchemas: (count: number) => `${formatCount(count)} more`,
    produce: 'Produce',
    wholeExport: 'All records of the topic. To export a part or the hits of a search, use the menu above the messages.',
    partitions: (count: number) => plural(count, 'partition'),
    replication: (factor: number) => `${plural(factor, 'replica')} of each`,
    newPerSecond: (records: number) => `${formatCount(Math.round(records))} new/s`,
    internal: 'internal',
    gone: (topic: string) =>
      `There is no topic “${topic}” in this cluster: it was deleted, or never existed. What you have read of it stays here.`,
    closeTab: 'Close this tab',
  },
} as const

import { plural } from '../../widgets/format.ts'

/** Every text of the settings, from the top of the page to its end. */
export const texts = {
  title: 'Settings',
  noCluster: 'This window was opened on another cluster, so there is no local one.',
  notSet: 'not set',
  empty: 'empty',

  appearance: {
    title: 'Appearance',
    theme: 'Theme',
    themes: { system: 'System', light: 'Light', dark: 'Dark' },
    rows: 'Rows',
    density: 'Density',
    densities: { compact: 'Compact', comfortable: 'Comfortable' },
    timeZone: 'Time zone',
  },

  schemas: {
    table: { name: 'Schemas', rowNoun: 'schema' },
    title: 'Schema folder',
    note: '.avsc, .proto and .json files; changes are picked up at once',
    folder: 'Folder',
    placeholder: 'Full path of a folder',
    choose: 'Choose a folder…',
    use: 'Use this folder',
    inUse: 'This folder is already in use.',
    stopUsing: 'Stop using it',
    more: (count: number) => `and ${plural(count, 'more problem')}`,
    none: 'No schemas in this folder',
    noneDetail: (example: string, other: string) =>
      `A file with the name of a topic, such as ${example} or ${other}, is used for that topic automatically.`,
    columns: { name: 'Name', type: 'Type', file: 'File', usedFor: 'Used for' },
    whenChosen: 'when you choose it',
    keysOf: (topic: string) => `keys of ${topic}`,
    valuesOf: (topic: string) => `values of ${topic}`,
  },

  cluster: {
    title: 'Local cluster',
    note: 'set at start with --brokers, --port and --data',
    state: 'State',
    brokers: 'Brokers',
    voters: 'Metadata quorum voters',
    address: 'Address',
    registry: 'Schema registry',
    directory: 'Data directory',
    size: 'Size',
    sizes: (all: string, byBroker: string) => `${all} (${byBroker})`,
    free: (bytes: string) => `; ${bytes} free on this disk`,
    copyAddress: 'Copy address',
    addressCopied: 'Address copied',
    copyDirectory: 'Copy data directory',
    directoryCopied: 'Data directory copied',
  },

  registry: {
    port: 'Port of the schema registry',
    automatic: '8081, or the next free port',
    hint: (url: string) => `It listens at ${url} now. A new port applies at the next start; “off” starts no registry.`,
    hintOff: 'No registry is running. A port applies at the next start.',
    wrong: 'Enter a port from 1 to 65535, “off”, or nothing.',
    save: 'Save for the next start',
    saved: 'This is saved already.',
  },

  reset: {
    open: 'Reset…',
    title: 'Reset the local cluster',
    action: 'Reset the cluster',
    done: 'A new cluster is running',
    doneDetail: (directory: string) => `in ${directory}`,
    what: (brokers: number, size: string) => `Stops ${plural(brokers, 'broker')} and deletes all their files${size} from`,
    afterwards: 'A new cluster then starts at the same addresses. This cannot be undone.',
    lost: 'Deleted: ',
    lostTopics: (topics: number, records: string) =>
      topics === 0
        ? 'all groups and offsets, the settings of topics and brokers, and the lag history'
        : `${plural(topics, 'topic')} with ${records}, all groups and offsets, the settings of topics and brokers, and the lag history`,
    lostBrokers: (ids: readonly number[]) =>
      `, and ${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}, which you added later`,
    kept: 'Kept: your connections, schemas and preferences, the server properties chosen here, the audit log, and exported files.',
  },

  app: {
    title: 'This app',
    runtime: 'Runtime',
    access: 'Access',
    accesses: { desktop: 'desktop window', browser: 'browser, protected by a token' },
    system: 'System',
    files: 'Files',
    none: 'none',
    started: 'Started',
  },

  notices: {
    table: { name: 'Notices', rowNoun: 'notice' },
    title: 'Notices',
    note: (max: number) => `the last ${max} since the start`,
    none: 'No notices',
    noneDetail: 'Warnings and problems of brokers, settings and connections appear here.',
    columns: { level: 'Level', title: 'About', detail: 'Detail' },
  },

  limits: {
    title: 'Limits',
    note: 'anything beyond them is loaded on request, or marked as missing',
    jobs: 'Searches, exports and imports running at once',
    preview: 'Characters of a value in a row',
    detail: 'Characters of a value loaded at a time',
    fields: 'Payload fields as columns',
    fieldsOf: (count: string, characters: string) => `${count}, with ${characters} characters each`,
    audit: 'Entries in the audit log',
    notices: 'Notices',
  },

  properties: {
    table: { name: 'Server properties', rowNoun: 'property' },
    title: 'Server properties',
    note: 'for all brokers of the local cluster',
    none: 'No properties',
    noneDetail: 'The brokers report none.',
    edit: 'Edit…',
    editNamed: (name: string) => `Edit ${name}`,
    columns: { name: 'Name', value: 'Value', source: 'Source', documentation: 'What it does' },
    sources: { 'command-line': 'command line', settings: 'settings', app: 'automatic', default: 'default' },
    editTitle: (name: string) => `Server property ${name}`,
    backToDefault: 'Use the default',
    save: 'Save for the next start',
    defaultValue: 'Default',
    allowed: 'Allowed',
    fixed: 'Set on the command line with --override. Start without it to change the value here.',
    whenTaken: 'Applies to all brokers. Each one picks it up when it next starts.',
    outdated: (brokers: readonly number[]) =>
      `${plural(brokers.length, 'broker')} (${brokers.join(', ')}) still ${brokers.length === 1 ? 'runs' : 'run'} with the old values.`,
    restart: 'Restart one by one',
    restarting: 'Restarting brokers',
    restartingNow: (brokerId: number) => `broker ${brokerId}`,
    notRestarted: 'A broker did not restart',
  },
} as const

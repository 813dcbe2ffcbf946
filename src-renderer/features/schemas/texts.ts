import type { RepairStep } from '../../../src-main/contract/views/registry.ts'
import { formatCount, plural } from '../../../src-main/shared/text/numbers.ts'

/** Returns a compatibility level's display name. Unknown levels keep the registry's name. */
export const formatCompatibility = (level: string): string =>
  Object.hasOwn(texts.levels, level) ? texts.levels[level as keyof typeof texts.levels] : level

/** Lists at most `max` values. The rest can be found in the schema text. */
const formatValues = (values: readonly string[], max: number): string =>
  `${values.slice(0, max).join(', ')}${values.length > max ? ', …' : ''}`
/** Returns the start of a sentence, such as `A, B are`. */
const formatValuesWithVerb = (values: readonly string[]): string =>
  `${formatValues(values, 3)} ${values.length === 1 ? 'is' : 'are'}`
const formatLatestRecords = (records: number): string => `the latest ${plural(records, 'record')}`

/** UI text for the schema registry pages. */
export const texts = {
  types: { AVRO: 'Avro', JSON: 'JSON Schema', PROTOBUF: 'Protobuf' },

  levels: {
    NONE: 'None',
    BACKWARD: 'Backward',
    BACKWARD_TRANSITIVE: 'Backward transitive',
    FORWARD: 'Forward',
    FORWARD_TRANSITIVE: 'Forward transitive',
    FULL: 'Full',
    FULL_TRANSITIVE: 'Full transitive',
  },

  fields: {
    label: 'Fields',
    values: (values: readonly string[]) => formatValues(values, 12),
    more: (count: number) => `${plural(count, 'more field')} in the text`,
  },

  list: {
    title: 'Schemas',
    address: 'The registry’s address (schema.registry.url)',
    table: { name: 'Subjects', rowNoun: 'subject' },
    columns: { subject: 'Subject', type: 'Type', versions: 'Versions', id: 'Latest ID', level: 'Compatibility', topic: 'Topic' },
    topicHint: 'Derived from the subject name. A subject that is named only after a record type can be used by any topic.',
    deleted: 'deleted',
    showDeleted: 'Deleted subjects',
    refresh: 'Refresh',
    unread: 'not loaded',
    ownLevel: 'override',
    typeFilter: 'Schema type',
    anyType: 'All types',
    noneOfType: 'No subjects of this type',
    reading: (done: number, all: number) => `Loading ${formatCount(done)} of ${formatCount(all)}…`,
    copyName: 'Copy name',
    nameCopied: 'Name copied',
    none: 'No subjects yet',
    noneDetail: (url: string) =>
      `The schema registry at ${url} is empty. Producers that use a schema serializer register their schemas automatically.`,
    parts: { key: 'keys', value: 'values' },
  },

  noRegistry: {
    title: 'This connection has no schema registry',
    detail: 'Add a registry (Confluent, Karapace, Redpanda or Apicurio) in the connection settings.',
    offInBrowser: 'Add a registry in the connection settings, or start the cluster with “--registry-port 8081”.',
    off: 'The registry starts with the cluster, unless it is turned off or its ports are in use. To choose a port, open Settings and then restart the app.',
    settings: 'Open settings',
    directory: 'This is a log directory without running brokers. Schemas come from the schema folder in the settings.',
    connections: 'Open connections',
  },

  subject: {
    notThere: 'No schema yet',
    example: 'This is an example. Change it, or paste your own schema.',
    inferred: (values: number, topic: string) =>
      `This draft was inferred from ${values === 1 ? 'the only record' : formatLatestRecords(values)} of ${topic}.`,
    type: 'Schema type',
    version: (version: number) => `Version ${version}`,
    versionOf: (subject: string, version: number) => `${subject} v${version}`,
    latest: 'latest',
    deleted: 'deleted',
    id: (id: number) => `ID ${id}`,
    text: 'Schema',
    openTopic: 'Open topic',
    loading: 'Loading the schema…',
    viewsLabel: 'Subject views',
    views: { fields: 'Fields', change: 'Change', compare: 'Compare', source: 'Source', references: 'References' },
    more: 'More actions',
    copy: 'Copy schema as stored',
    copied: 'Schema copied',
    deleteVersion: (version: number) => `Delete version ${version}…`,
    deleteSubject: 'Delete subject…',
  },

  /** The row of a subject's versions. */
  versionStrip: {
    label: 'Versions',
    all: 'All versions',
    version: 'Version',
    inUse: 'in use',
    deleted: 'deleted',
    draft: 'your draft',
  },

  /** The note on a version, and the headline of a draft and the sentence after it. */
  headlines: {
    isEarlier: (latest: number) => `The latest version is ${latest}.`,
    deleted: (version: number) => `Version ${version} is deleted. Records that use it can still be read.`,
    used: (topic: string, ago: string) => `Last used in ${topic} ${ago === 'now' ? 'just now' : ago}.`,
    otherUsed: (topic: string, version: number) => `The latest record in ${topic} uses version ${version}.`,
    copy: (version: number, base: number) => `Version ${version} starts as a copy of ${base}.`,
    copyDetail: 'Change it to see what would break.',
    checking: (version: number) => `Checking version ${version}…`,
    checkFailed: (version: number) => `Version ${version} could not be checked.`,
    invalid: 'This is not a valid schema.',
    compatible: (version: number) => `Version ${version} can be registered.`,
    existing: (version: number) => `This schema is already version ${version}.`,
    existingLatest: 'Registering it again would add no version.',
    existingEarlier: (latest: number) => `Version ${latest} would remain the latest. To go back, delete the later versions.`,
    allRead: (checked: number) => `It reads ${checked === 1 ? 'the only record' : formatLatestRecords(checked)}.`,
    /** Returns the phrase that completes the next "cannot read" texts, such as "3 of the latest 100 records". */
    affectedRecords: (incompatible: number, checked: number) =>
      checked === 1
        ? 'the only record'
        : `${incompatible === checked ? 'any' : formatCount(incompatible)} of ${formatLatestRecords(checked)}`,
    butCannotRead: (affectedRecords: string) => `But it cannot read ${affectedRecords}.`,
    refused: (version: number) => `The registry would reject version ${version}.`,
    cannotRead: (version: number, affectedRecords: string) => `Version ${version} cannot read ${affectedRecords}.`,
    cannotReadVersion: (version: number, earlier: number) =>
      `Version ${version} cannot read all data written with version ${earlier}.`,
    earlierCannotRead: (version: number, earlier: number) =>
      `Version ${earlier} cannot read all data written with version ${version}.`,
    incompatibleFields: (fields: readonly string[]) =>
      fields.length === 1 ? '1 field is incompatible.' : `${fields.length} fields are incompatible.`,
  },

  /** The table of differences between two versions. */
  changes: {
    label: 'Fields of both versions',
    field: 'Field',
    difference: 'Difference',
    open: 'Edit this field in the text',
    more: (count: number) => `${plural(count, 'more field')} in the text`,
    added: 'new',
    removed: 'removed',
    renamed: (name: string) => `was ${name}`,
    type: 'type changed',
    valuesGone: (values: readonly string[]) => `${formatValuesWithVerb(values)} removed`,
    valuesAdded: (values: readonly string[]) => `${formatValuesWithVerb(values)} new`,
    defaultValue(before: string | null, after: string | null) {
      if (before === null) return 'default added'
      return after === null ? 'default removed' : 'default changed'
    },
    doc: 'description changed',
    compatible: (difference: string) => `${difference} (compatible)`,
    withoutDefault: (difference: string) => `${difference}, without a default`,
    one: (field: string, how: 'added' | 'removed' | 'changed') => `${field} ${how}`,
    several: (count: number) => `${plural(count, 'field')} changed`,
  },

  /** The edits that would make a draft compatible. */
  repair: {
    title: 'Suggested fix',
    apply: 'Apply to the draft',
    steps: {
      keep: ({ field }: RepairStep) => `keep ${field}`,
      keepValues: ({ field, values }: RepairStep) => `keep ${formatValues(values, 3)} in ${field}`,
      restore: ({ field }: RepairStep) => `leave ${field} unchanged`,
      optional: ({ field }: RepairStep) => `make ${field} optional`,
      drop: ({ field }: RepairStep) => `remove ${field}`,
    },
  },

  addField: {
    title: 'Add field',
    name: 'Name',
    hint: 'The field is optional, because existing records do not have it.',
    type: 'Field type',
    types: { text: 'String', integer: 'Integer', number: 'Floating-point number', boolean: 'Boolean' },
  },

  compare: {
    asText: 'Show as text',
    versions: 'Compared versions',
    from: 'Earlier version',
    to: (version: number) => `→ version ${version}`,
    onlyOne: 'Only one version',
    onlyOneDetail: 'There is nothing to compare until another one is registered.',
  },

  /** The button and the dialog for the compatibility level. */
  level: {
    ofAll: 'Default compatibility for all subjects',
    ofSubject: 'Compatibility of this subject',
    /** `level` is the inherited default, or empty if that is unknown. */
    same: (level: string) => (level === '' ? 'Inherited' : `${level} (inherited)`),
    changed: 'Compatibility changed',
    title: (subject: string) => `Compatibility of ${subject}`,
    label: 'Compatibility level',
    unknown: 'Unknown',
    // The hints are listed in this order, so one that starts with "…" continues the one above it.
    hints: {
      NONE: 'any change',
      BACKWARD: 'new consumers read old records',
      BACKWARD_TRANSITIVE: '… of every version',
      FORWARD: 'old consumers read new records',
      FORWARD_TRANSITIVE: '… with every version',
      FULL: 'both',
      FULL_TRANSITIVE: '… with every version',
    },
  },

  /** The editor for a new version. */
  draft: {
    outdated: (latest: number) =>
      `Version ${latest} was registered after you started this draft. Registering the draft may undo its changes.`,
    label: 'Draft',
    editor: 'New schema',
    asText: 'Edit as text',
    asTable: 'Show as table',
    discard: 'Discard draft',
    problems: 'Problems',
    register: 'Register',
    registering: 'Registering the schema…',
    registered: (version: number | null) => (version === null ? 'Schema registered' : `Registered as version ${version}`),
    registeredDetail: (subject: string, id: number) => `${subject}, ID ${id}`,
    unchanged: 'No changes yet.',
    notChecked: 'The registry has not checked this schema yet.',
    refused: { incompatible: 'The schema is not compatible.', invalid: 'This is not a valid schema.' },
    /** The example that a new subject starts with. */
    examples: {
      AVRO: '{"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"string"},{"name":"note","type":["null","string"],"default":null}]}',
      JSON: '{"$schema":"http://json-schema.org/draft-07/schema#","title":"Order","type":"object","required":["id"],"properties":{"id":{"type":"string"}}}',
      PROTOBUF: 'syntax = "proto3";\n\npackage shop;\n\nmessage Order {\n  string id = 1;\n}\n',
    },
  },

  /** The check of a draft against a topic's newest records. */
  recordCheck: {
    title: 'Real records',
    count: 'Number of records',
    newest: (count: string) => `Latest ${count}`,
    topic: (shown: string) => `Topic: ${shown}`,
    chooseTopic: 'Choose a topic…',
    searchTopic: 'Search topics…',
    noTopic: 'No such topic.',
    invalid: 'Records are checked as soon as the draft is a valid schema.',
    causes: 'Causes',
    examples: 'Incompatible records',
    noneChosen: 'The topic cannot be derived from the subject name. Choose one.',
    reading: 'Reading records…',
    noRecords: 'The topic has no records',
    noneOfSubject: (records: number) => `None of ${formatLatestRecords(records)} uses a schema from this subject`,
    result(incompatible: number, checked: number) {
      if (checked === 1) return incompatible === 0 ? 'The only record is compatible' : 'The only record is incompatible'
      if (incompatible === 0) return `All of ${formatLatestRecords(checked)} are compatible`
      if (incompatible === checked) return `None of ${formatLatestRecords(checked)} is compatible`
      return `${formatCount(incompatible)} of ${formatLatestRecords(checked)} ${incompatible === 1 ? 'is' : 'are'} incompatible`
    },
    unchecked: (records: number, reason: string) => `${plural(records, 'record')} not checked: ${reason}`,
    missing: (parts: string) => `Not read: ${parts}`,
  },

  references: {
    refersTo: 'Refers to',
    refersToNone: 'This version refers to no other schema.',
    usedBy: 'Used by',
    usedByNone: 'No other schema refers to this version.',
    add: 'Add reference',
    remove: (name: string) => `Remove ${name}`,
    badVersion: 'Enter a version number, such as 1.',
    name: 'Name in the schema',
    nameHints: {
      AVRO: 'Full name of the type: shop.Money',
      JSON: 'As in $ref: money.json',
      PROTOBUF: 'As in import: shop/money.proto',
    },
    subject: 'Subject',
    version: 'Version',
  },

  deletion: {
    subjectTitle: (subject: string) => `Delete subject ${subject}`,
    versionTitle: (subject: string, version: number) => `Delete version ${version} of ${subject}`,
    action: 'Delete',
    permanentAction: 'Delete permanently',
    done: 'Deleted',
    permanentDone: 'Permanently deleted',
    permanentOption: 'Delete permanently: records with this schema become unreadable',
  },

  newSchema: {
    title: 'New schema',
    open: 'New schema',
    subject: 'Subject',
    hint: 'Serializers use TOPIC-value and TOPIC-key by default.',
    next: 'Write schema',
  },
} as const

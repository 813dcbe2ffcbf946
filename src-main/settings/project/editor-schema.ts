// The JSON Schema of `brokerbench.yaml`. It is written into the project's data directory, where editors find it offline, however
// Brokerbench was installed. The parser also checks what a schema cannot express, such as files and the names that entries refer to.
import { join } from 'node:path'
import { topicConfigDefinitions } from '../../../broker-core/kafka/model/topic-configs.ts'
import { replaceFileSync } from '../../base/files/file-operations.ts'
import { partEncodings, produceOneInput } from '../../contract/calls/records.ts'
import { clusterSections, entriesMax, formatWithCluster, newestFormat, oldestFormat } from '../saved-format.ts'
import { projectProperties, projectRanges } from './read-cluster.ts'
import { declaredLevels, declaredSchemaTypes } from './read-schemas.ts'
import { inlineRecordsMax, nonProjectEncodings } from './read-seeds.ts'
import { viewFields } from '../saved-view-format.ts'

export const editorSchemaName = 'brokerbench.schema.json'

/** The parser reads every scalar as text. */
const scalar = { type: ['string', 'number', 'boolean'] }
const text = (description: string) => ({ ...scalar, description })
const list = (items: object, description: string) => ({ type: ['array', 'null'], items, maxItems: entriesMax, description })
const anyCase = (words: readonly string[]) => ({ enum: [...words, ...words.map(word => word.toLowerCase())] })

const mapping = (properties: object, required: readonly string[] = []) => ({
  type: required.length === 0 ? ['object', 'null'] : 'object',
  properties,
  required,
  additionalProperties: false,
})

function integer(name: keyof typeof projectRanges, description: string) {
  const [minimum, maximum] = projectRanges[name]
  return { type: 'integer', minimum, maximum, description }
}

const topicName = { ...scalar, pattern: '^[a-zA-Z0-9._-]{1,249}$' }
const setting = { type: [...scalar.type, 'array'], items: scalar }

const cluster = mapping({
  brokers: integer('brokers', 'Default: 1.'),
  port: integer('port', 'The port of the first broker.'),
  registryPort: integer('registryPort', 'The port of the schema registry.'),
  uiPort: integer('uiPort', 'The port of the workbench.'),
  properties: mapping(Object.fromEntries(projectProperties.map(name => [name, setting]))),
})

const topic = mapping(
  {
    name: topicName,
    partitions: integer('partitions', "Default: the cluster's num.partitions."),
    replicationFactor: integer('replicationFactor', 'At most the number of brokers.'),
    configs: mapping(Object.fromEntries(topicConfigDefinitions.map(({ name, doc }) => [name, { ...setting, description: doc }]))),
  },
  ['name'],
)

const schema = mapping(
  {
    subject: text('Such as orders-value. Repeat a subject for each of its versions.'),
    file: text('A relative path inside the project.'),
    type: { ...anyCase(declaredSchemaTypes), description: 'Default: by the extension, .avsc, .proto or .json.' },
    compatibility: anyCase(declaredLevels),
    validateNewSchemas: { type: 'boolean', description: 'false allows a schema that only older registries accept.' },
    references: list(mapping({ name: scalar, subject: scalar }, ['name', 'subject']), 'Subjects that are declared above.'),
  },
  ['subject', 'file'],
)

function describeRecord(content: object, encodings: readonly string[], requiredFields: object = {}) {
  const describePart = (part: string) => ({
    [part]: content,
    [`${part}Encoding`]: { enum: encodings },
    [`${part}Schema`]: text('The subject, for the encoding registry.'),
    [`${part}Version`]: { type: 'integer', minimum: 1 },
    [`${part}Message`]: text('The name of a Protobuf message.'),
  })
  const fields = {
    ...requiredFields,
    ...describePart('key'),
    ...describePart('value'),
    headers: list(mapping({ name: scalar, ...describePart('value') }, ['name']), 'Each has a name and a value.'),
    tombstone: { type: 'boolean' },
    partition: { type: 'integer', minimum: 0 },
    acks: { enum: ['all', 1, 0, '1', '0'] },
    compression: { enum: produceOneInput.shape.compression.unwrap().options },
    placeholders: { type: 'boolean', description: 'Whether placeholders such as {{uuid}} are filled in. Default: true.' },
  }
  const valueOrTombstone = [
    { required: ['value'], properties: { value: { not: { type: 'null' } } } },
    { required: ['tombstone'], properties: { tombstone: { const: true } } },
  ]
  return { ...mapping(fields, Object.keys(requiredFields)), oneOf: valueOrTombstone }
}

const seedEncodings = partEncodings.filter(name => !nonProjectEncodings.includes(name))
const seedRecord = describeRecord({ description: 'Text, or a mapping or list that becomes JSON.' }, seedEncodings)
const seedFields = {
  topic: topicName,
  records: { ...list(seedRecord, 'Inline records.'), maxItems: inlineRecordsMax },
  file: text('A file of records inside the project, such as CSV or JSON Lines.'),
  generate: integer('generate', 'The number of records to generate from a schema.'),
  subject: text('The schema to generate from. Default: TOPIC-value.'),
  keyField: text('The field that becomes the key.'),
  keySeparator: text('The text between the key and the value in each line of the file.'),
}
const seed = {
  ...mapping(seedFields, ['topic']),
  oneOf: ['records', 'file', 'generate'].map(name => ({ required: [name] })),
  dependencies: {
    subject: ['generate'],
    keyField: { not: { required: ['records'] } },
    keySeparator: { required: ['file'], not: { required: ['keyField'] } },
  },
}

const savedRecord = describeRecord({ type: [...scalar.type, 'null'] }, partEncodings, { name: scalar, topic: topicName })
const view = mapping(Object.fromEntries(viewFields.map(name => [name, {}])), ['name'])
const search = mapping({ name: scalar, query: scalar, caseSensitive: { type: 'boolean' } }, ['name', 'query'])
const sections = {
  format: { type: 'integer', minimum: oldestFormat, maximum: newestFormat },
  cluster,
  topics: list({ anyOf: [topicName, topic] }, 'Topics to create.'),
  schemas: list(schema, 'Schemas to register, in this order.'),
  seeds: list(seed, 'Records to produce once.'),
  records: list(savedRecord, 'Saved records, which are produced only on request.'),
  views: list(view, 'Saved views of topics.'),
  searches: list(search, 'Saved queries.'),
}

const editorSchema = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'Brokerbench project',
  ...mapping(sections, ['format']),
  dependencies: Object.fromEntries(
    clusterSections.map(name => [name, { properties: { format: { type: 'integer', minimum: formatWithCluster } } }]),
  ),
}

export function writeEditorSchema(dataDirectory: string): void {
  try {
    replaceFileSync(join(dataDirectory, editorSchemaName), JSON.stringify(editorSchema))
  } catch {
    // The cluster does not need it, and an editor reports a missing schema itself.
  }
}

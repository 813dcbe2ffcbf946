import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Ajv } from 'ajv'
import { expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { savedView } from '../../../src-main/contract/calls/saved.ts'
import { brokersMax, ownProperties } from '../../../src-main/local-cluster/cluster-shape.ts'
import { editorSchemaName, writeEditorSchema } from '../../../src-main/settings/project/editor-schema.ts'
import { findProjectFile } from '../../../src-main/settings/project/find-project.ts'
import { projectProperties, projectRanges } from '../../../src-main/settings/project/read-cluster.ts'
import { parseDescription, readProject } from '../../../src-main/settings/project/read-project.ts'
import { changeSaved } from '../../../src-main/settings/saved-changes.ts'
import { parseSaved } from '../../../src-main/settings/saved-format.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'

function createProject(files: Readonly<Record<string, string>> = {}) {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  for (const [name, text] of Object.entries({ 'a.avsc': '"string"', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  const file = join(folder, 'brokerbench.yaml')
  return { folder, file, read: (sections: string) => parseDescription(`format: 5\n${sections}`, file) }
}

const withSeed = (fields: string) => `seeds: [{topic: a, ${fields}}]\ntopics: [a]\n`
const withRecord = (fields: string) => withSeed(`records: [{${fields}}]`)
const everyKey = `format: 7
# The cluster
cluster: {brokers: 3, port: 9092, registryPort: 8081, uiPort: 0, properties: {auto.create.topics.enable: false}}
topics:
  - 007 # short
  - &big {name: a, partitions: 3, replicationFactor: 2, configs: {cleanup.policy: [compact, delete]}}
  - {<<: *big, name: b}
schemas:
  - {subject: a-key, file: a.avsc}
  - {subject: a-value, file: a.avsc, type: avro, compatibility: FULL, references: [{name: K, subject: a-key}]}
seeds:
  - {topic: a, records: [{key: A-1, value: {id: 1.10, zip: "5"}, headers: [{name: h, value: x}], partition: 1, acks: 1}]}
  - {topic: a, file: ./a.avsc, keyField: id}
  - {topic: b, generate: 5, subject: a-value}
`

it('finds and reads a project', () => {
  const { folder, file } = createProject({ 'brokerbench.yaml': everyKey })
  expect(findProjectFile(join(folder, 'src', 'main'))).toBe(file)
  const record = {
    origin: 'brokerbench.yaml:12',
    key: { encoding: 'registry', subject: 'a-key', text: '"A-1"' },
    value: { encoding: 'registry', subject: 'a-value', text: '{"id":1.10,"zip":"5"}' },
    headers: [{ name: 'h', value: { encoding: 'text', text: 'x' } }],
  }
  expect(readProject(folder).description).toMatchObject({
    brokers: 3,
    registryPort: 8081,
    properties: { 'auto.create.topics.enable': 'false' },
    topics: [{ name: '007' }, { configs: { 'cleanup.policy': 'compact,delete' } }, { name: 'b', partitions: 3 }],
    schemas: [{ type: 'AVRO', text: '"string"' }, { compatibility: 'FULL' }],
    seeds: [{ records: [record] }, { file: { name: 'a.avsc' }, keyField: 'id' }, { count: 5 }],
  })
})

it.each([
  ['007', '007'],
  ['[!!timestamp 2020-01-01]', '["2020-01-01"]'],
  ['[9007199254740993, 007, 1e3, "1", !!str 2, True, no, ~]', '[9007199254740993,"007",1e3,"1","2",true,"no",null]'],
  ['{port: 007, 2: b, 1: a, null: }', '{"port":"007","2":"b","1":"a","null":null}'],
  ['[&x {a: 1, b: 2}, {<<: *x, b: 3}]', '[{"a":1,"b":2},{"a":1,"b":3}]'],
])('keeps the inline value %s', (value, text) => {
  expect(createProject().read(withRecord(`value: ${value}`)).seeds).toMatchObject([{ records: [{ value: { text } }] }])
})

/** The JSON Schema rejects these too. */
const structuralMistakes = [
  ['topic: []', 'Did you mean "topics"'],
  ['cluster: {brokers: 10}', 'from 1 to 9'],
  ['cluster: {containers: true}', '--containers'],
  ['cluster: {properties: {KAFKA_NUM_PARTITIONS: 3}}', 'Did you mean "num.partitions"'],
  ['cluster: {properties: {KAFKA_ZOOKEEPER_CONNECT: a}}', 'help manual older-tutorials'],
  ['cluster: {properties: {allow.everyone.if.no.acl.found: true}}', 'cannot configure security'],
  ['topics: [a b]', 'Topic name is invalid'],
  ['topics: ["a:3"]', 'partitions: 3'],
  ['topics: [{name: a, partitions: 0}]', 'whole number'],
  ['topics: [{name: a, configs: {retention.m: 1}}]', 'Did you mean "retention.ms"'],
  ['topics: [{name: a, configs: {cleanup.policy: compact,delete}}]', 'has a comma'],
  ['schemas: [{subject: a}]', 'needs "file"'],
  ['schemas: [{subject: a, file: a.avsc, compatibility: ALL}]', 'must be one of'],
  ['records: [{topic: a, value: x}]', 'needs "name"'],
  [withSeed('file: a.avsc, generate: 1'), 'exactly one'],
  [withSeed('generate: 1000001'), 'whole number'],
  [withSeed('file: a.avsc, subject: a'), 'applies only'],
  [withSeed('records: [], keyField: a'), 'does not apply'],
  [withRecord('key: a'), 'tombstone'],
  [withRecord('value: a, valueEncoding: schema, valueSchema: x'), 'cannot use the encoding'],
  [withRecord('value: a, headers: [{name: h, value: a, valueEncoding: custom, valueSchema: x}]'), 'cannot use the encoding'],
] as const

it('names the line of each mistake', () => {
  const { read } = createProject({ '.git/config': '', 'avro.json': '{"type": "record"}' })
  for (const [text, message] of [
    ...structuralMistakes,
    ['cluster: {port: 80, uiPort: 80}', 'used twice'],
    ['cluster: {properties: {num.partitions: many}}', 'many'],
    ['topics: [{name: a, configs: {retention.ms: 1d}}]', 'Invalid value'],
    ['topics: [a.b, a_b]', 'collides'],
    ['topics: &a [*a]', 'inside the value'],
    ['topics: [{<<: defaults}]', 'needs an alias'],
    ['topics: [_schemas]', 'internal'],
    ['schemas: [{subject: a, file: avro.json}]', 'Add "type"'],
    ['schemas: [{subject: a, file: a.avsc, references: [{name: a, subject: a}]}]', 'above this schema'],
    ['seeds: [{topic: a, records: []}]', 'Declare the topic'],
    [withSeed('generate: 1'), 'Declare the subject a-value'],
    [withSeed('file: b.csv'), 'does not exist'],
    [withSeed('file: .'), 'not a regular file'],
    [withSeed('file: .git/config'), 'credentials'],
    [withSeed('file: a/../../b'), 'inside the project'],
    [withSeed('file: /b'), 'inside the project'],
    [withRecord('value: {id:1}'), 'space after each colon'],
    [withRecord('value: {{uuid}}'), 'placeholder'],
    [withRecord('value: order #1\n '), 'as a comment'],
  ] as const)
    expect.soft(() => read(text), text).toThrow(new RegExp(`brokerbench.yaml:2: .*${message}`))
})

it('the JSON Schema agrees with the parser', () => {
  const { folder } = createProject()
  writeEditorSchema(folder)
  const ajv = new Ajv({ strictTypes: false, meta: false, validateSchema: false, allErrors: true, code: { optimize: false } })
  const validate = ajv.compile(JSON.parse(readFileSync(join(folder, editorSchemaName), 'utf8')) as object)
  expect(validate(parse(everyKey, { merge: true }))).toBe(true)
  expect(validate({ format: 4, topics: [] })).toBe(false)
  expect(() => parseSaved('format: 4\ntopics: []')).toThrow('needs "format: 5"')
  expect(structuralMistakes.filter(([text]) => validate(parse(`format: 5\n${text}`)))).toEqual([])
})

it('follows no link out of the project', () => {
  const { folder, read } = createProject({ 'brokerbench.yaml': 'format: 5' })
  const other = createProject()
  for (const name of ['link', '.brokerbench']) symlinkSync(other.folder, join(folder, name), 'junction')
  expect(() => read(withSeed('file: link/a.avsc'))).toThrow('through a link')
  expect(() => readProject(folder)).toThrow('not a link')
})

it('allows only what is safe for a local cluster', () => {
  const unsafe = /ssl|sasl|security|acl|authoriz|super|token|listener|\.(log\.dirs?|url|file|path|class)$/
  expect(projectProperties.filter(name => ownProperties.includes(name) || unsafe.test(name))).toEqual([])
  expect(projectRanges.brokers[1]).toBe(brokersMax)
})

it('turns Protobuf imports of declared files into references', () => {
  const imports = '// import "a.avsc";\nimport "google/protobuf/any.proto"; import public "shop/money.proto";'
  const { read } = createProject({ 'proto/shop/money.proto': '', 'order.proto': imports })
  const entries = ['{subject: a, file: a.avsc}', '{subject: m, file: proto/shop/money.proto}', '{subject: o, file: order.proto}']
  expect(read(`schemas: [${entries.join()}]`).schemas[2]?.references).toEqual([{ name: 'shop/money.proto', subject: 'm' }])
  expect(() => read(`schemas: [${entries.toReversed().join()}]`)).toThrow('Move the subject m above')
})

it('prefers the Protobuf file beside its importer', () => {
  const { read } = createProject({ 'v1/money.proto': '', 'v2/money.proto': '', 'v2/order.proto': 'import "money.proto";' })
  const entries = ['v1/money', 'v2/money', 'v2/order'].map(name => `{subject: ${name}, file: ${name}.proto}`)
  expect(read(`schemas: [${entries.join()}]`).schemas[2]?.references).toEqual([{ name: 'money.proto', subject: 'v2/money' }])
})

it('saving a view keeps the description, even one with a mistake', () => {
  const text = everyKey.replace('brokers', 'brokrs')
  const view = savedView.parse({ name: 'All', topic: 'a' })
  const saved = changeSaved(text, { list: 'views', before: null, after: view })
  expect(parseSaved(saved).views).toEqual([view])
  expect(changeSaved(saved, { list: 'views', before: view, after: null })).toBe(text)
})

it('saving does not change a topic through an anchor', () => {
  const text = 'format: 5\nviews: [{name: All, topic: &t a}]\ntopics: [*t]'
  const before = savedView.parse({ name: 'All', topic: 'a' })
  expect(() => changeSaved(text, { list: 'views', before, after: { ...before, topic: 'b' } })).toThrow('YAML anchor')
})

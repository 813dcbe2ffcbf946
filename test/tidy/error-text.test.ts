import { expect, it } from 'vitest'
import { sourceFiles } from '../helpers/project/source-files.ts'

/** The only files that may interpret the text of an error, each with the third party that offers nothing else. */
const boundaries: Readonly<Record<string, string>> = {
  'src-main/cli/connection/control-client.ts': 'processes of earlier releases report a missing module or call only as text',
  'broker-core/kafka/env/node/certificates/': 'OpenSSL and the key store parsers',
  'broker-core/kafka/wire/sasl-client.ts': 'a remote broker',
  'src-main/cli/kafka/configs/configs-resources.ts': 'a remote broker',
  'src-main/cli/kafka/groups/consumer-groups.ts': 'V8',
  'src-main/connections/authentication/kerberos/kerberos-error.ts': 'kinit, kvno and kgetcred',
  'src-main/connections/http/http-error.ts': 'undici',
  'src-main/connections/kafka-connect/': 'Kafka Connect',
  'src-main/connections/registry/client.ts': 'a schema registry',
  'src-main/connections/tunnels/': 'ssh2, socks and kubectl',
  'src-main/desktop/deb-update.ts': 'electron-updater',
  'src-main/desktop/updates.ts': 'electron-updater',
  'src-main/formats/decoders/schemas/json-validator.ts': 'the JSON Schema validator',
  'src-main/diagnosis/clients/specific-causes.ts': 'a broker, since Kafka has no codes for these heartbeat rejections',
  'src-main/records/schema-check/': 'a schema registry',
  'src-main/shared/json/syntax-error.ts': 'V8',
  'src-main/transfer/slices/bundle/bundle-archive.ts': 'yauzl',
  'src-main/transfer/slices/import/import-schemas.ts': 'a schema registry',
}

const text = String.raw`\b(?:\w*[mM]essage|hint|detail|problem|error|failure|(?:messageOf|String)\(\w*(?:rror|ailure)\))`
/** The start of a string or pattern that contains a word. Trimming punctuation does not interpret a text. */
const words = String.raw`(?:['"\x60](?:[^'"\x60$]|\$(?!\{))*|/[^/]*)(?<![\\A-Za-z])[A-Za-z][a-z]{2}`
const interpretations = [
  String.raw`${text}\??\.(?:includes|startsWith|endsWith|indexOf|search|match|matchAll|replace|replaceAll)\(${words}`,
  String.raw`${words}[^/]*/[a-z]*\.(?:test|exec)\((?:\(|\w+\??\.)*${text}`,
  String.raw`\w\.(?:test|exec)\((?:message\)|messageOf\()`,
  String.raw`(?:\.(?:message|hint|detail)|messageOf\(\w+\)) [!=]== (?!undefined|null|''|'string')`,
].map(source => new RegExp(source))

/** Each interpretation has one of these words, and most lines have none. */
const mentionsError = /message|hint|detail|problem|error|failure/i

const interpretsText = (line: string): boolean =>
  mentionsError.test(line) && !/^\s*(\/?\*|\/\/)/.test(line) && interpretations.some(it => it.test(line))

const found = sourceFiles(['broker-core', 'src-main', 'src-renderer']).flatMap(file =>
  file.text.split('\n').flatMap((line, index) => (interpretsText(line) ? [`${file.path}:${index + 1}: ${line.trim()}`] : [])),
)

it.each([
  ["failure.message.includes('already exists')", true],
  ["hint.replace('choose to replace it', 'add --overwrite')", true],
  ['/ENOSPC|no-space/.test(String(error))', true],
  ['failure?.hint === refusedHint', true],
  [String.raw`failure.message.replace(/\.$/, '')`, false],
  ["failure.reason === 'FILE_EXISTS'", false],
])('%s interprets the text of an error: %s', (line, expected) => {
  expect(interpretsText(line)).toBe(expected)
})

it('code branches on error codes, and on error text only where a third party has no codes', () => {
  expect(found.filter(line => !Object.keys(boundaries).some(path => line.startsWith(path)))).toEqual([])
})

it('every listed boundary is still needed', () => {
  expect(Object.keys(boundaries).filter(path => !found.some(line => line.startsWith(path)))).toEqual([])
})

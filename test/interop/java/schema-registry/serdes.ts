// Runs the real serializers and deserializers of the table, in one process for each library.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { dummyAwsKeys } from '../../../helpers/checks/serializers/row-topics.ts'
import { type Library, order, type Row, type SerializedRecord, tableFolder } from '../../../helpers/checks/serializers/table.ts'
import { fetchJars } from '../../../helpers/clients/kafka-jars.mjs'
import { fetchSpringJars, installPythonClient } from './libraries.ts'

export interface Serdes {
  /** Serializes the table's order, and registers its schema. */
  serialize(row: Row, registryUrl: string): Promise<SerializedRecord>
  /** Resolves to the value that an application receives, or rejects with the library's error. */
  deserialize(row: Row, registryUrl: string, record: SerializedRecord): Promise<unknown>
  close(): Promise<void>
}

const run = promisify(execFile)
const here = import.meta.dirname

const apicurioClasses = { AVRO: 'avro.AvroKafka', PROTOBUF: 'protobuf.ProtobufKafka', JSON: 'jsonschema.JsonSchemaKafka' }

/** What a library needs to find the registry and the schema. None of it affects the framing. */
function createRequiredSettings({ library, format }: Row, url: string): Row['settings'] {
  if (library === 'confluent') return { url }
  if (library === 'spring') return { endpoint: url }
  if (library === 'glue')
    return {
      'value.serializer': 'com.amazonaws.services.schemaregistry.serializers.GlueSchemaRegistryKafkaSerializer',
      'value.deserializer': 'com.amazonaws.services.schemaregistry.deserializers.GlueSchemaRegistryKafkaDeserializer',
      region: 'eu-west-1',
      endpoint: url,
      dataFormat: format,
      avroRecordType: 'GENERIC_RECORD',
      protobufMessageType: 'DYNAMIC_MESSAGE',
    }
  return {
    'value.serializer': `io.apicurio.registry.serde.${apicurioClasses[format]}Serializer`,
    'value.deserializer': `io.apicurio.registry.serde.${apicurioClasses[format]}Deserializer`,
    'apicurio.registry.url': url,
    'apicurio.registry.auto-register': 'true',
    ...(format === 'JSON' ? { 'apicurio.registry.artifact.schema.location': 'order.json' } : {}),
  }
}

let protoc: Promise<string> | undefined

async function fetchProtoc(): Promise<string> {
  const folder = dirname(await fetchJars(join(here, 'protoc', 'pom.xml'), 'protoc'))
  const program = join(folder, readdirSync(folder)[0] ?? '')
  chmodSync(program, 0o755)
  return program
}

async function generateProtobuf(language: 'java' | 'python', folder: string): Promise<void> {
  await run(await (protoc ??= fetchProtoc()), [`--proto_path=${tableFolder}`, `--${language}_out=${folder}`, 'shop.proto'])
}

/** Builds the library's program in `folder`, and returns its command line. */
async function buildProgram(library: Library, folder: string): Promise<string[]> {
  if (library !== 'spring') await generateProtobuf(library === 'confluent' ? 'python' : 'java', folder)
  if (library === 'confluent') return [await installPythonClient(), '-B', join(here, 'serdes.py'), tableFolder]
  const jars = await (library === 'spring' ? fetchSpringJars() : fetchJars(join(here, library, 'pom.xml'), library))
  const main = { spring: 'SpringSerdes', glue: 'GlueSerdes', 'apicurio-2': 'KafkaSerdes', 'apicurio-3': 'KafkaSerdes' }[library]
  const quickStart = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']
  const paths = ['-d', folder, '-cp', jars, '-sourcepath', [here, folder].join(delimiter)]
  await run('javac', [...quickStart.map(option => `-J${option}`), '-proc:none', ...paths, join(here, `${main}.java`)])
  return ['java', ...quickStart, '-cp', [folder, tableFolder, jars].join(delimiter), main]
}

/** Nothing of the user's AWS configuration reaches the SDK, and it does not query the metadata service. */
const createEnvironment = (folder: string) => ({
  PATH: process.env['PATH'],
  PYTHONPATH: folder,
  ...dummyAwsKeys,
  AWS_REGION: 'eu-west-1',
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_CONFIG_FILE: join(folder, 'none'),
  AWS_SHARED_CREDENTIALS_FILE: join(folder, 'none'),
})

export async function startSerdes(library: Library): Promise<Serdes> {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-serdes-'))
  const [program = '', ...words] = await buildProgram(library, folder)
  const child = spawn(program, words, { cwd: folder, env: createEnvironment(folder) })
  const closed = once(child, 'close')
  let log = ''
  child.stderr.on('data', chunk => (log = `${log}${chunk}`.slice(-5_000)))
  const responses = createInterface(child.stdout)[Symbol.asyncIterator]()
  const call = async <Result>(row: Row, url: string, request: object): Promise<Result> => {
    const settings = { ...createRequiredSettings(row, url), ...row.settings }
    child.stdin.write(`${JSON.stringify({ ...row, settings, ...request })}\n`)
    const line = await responses.next()
    if (line.done === true) throw new Error(`the program of ${library} has ended: ${log}`)
    const response = JSON.parse(line.value) as { result: Result } | { error: string }
    if ('error' in response) throw new Error(`${library} rejects it: ${response.error}`)
    return response.result
  }
  return {
    serialize: (row, url) => call(row, url, { order }),
    deserialize: (row, url, record) => call(row, url, { record }),
    async close() {
      child.kill()
      await closed
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

// Installs the libraries that talk to schema registries.
import { execFile } from 'node:child_process'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { fetchJars } from '../../../helpers/clients/kafka-jars.mjs'

const run = promisify(execFile)
/** The package with its serializers. */
const pythonClient = 'confluent-kafka[avro,json,protobuf,schemaregistry]==2.16.2'
const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'brokerbench-peers')

/** Returns the class path. */
export const fetchSpringJars = (): Promise<string> => fetchJars(join(import.meta.dirname, 'pom.xml'), 'spring-schema-registry')

/** Returns the interpreter that has it. */
export async function installPythonClient(): Promise<string> {
  const environment = join(cache, 'python-schema-registry')
  const python = join(environment, 'bin', 'python')
  await run('python3', ['-m', 'venv', environment])
  await run(python, ['-m', 'pip', 'install', '-q', pythonClient])
  return python
}

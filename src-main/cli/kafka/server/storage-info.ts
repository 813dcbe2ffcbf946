import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type BrokerConfig, ConfigError } from '../../../../broker-core/broker/config/broker-config.ts'
import { parseMetaProperties } from '../../../../broker-core/broker/storage/directory/meta-properties.ts'
import { parseJavaProperties } from '../../../shared/text/java-properties.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { serverConfig } from './server-properties.ts'

interface ConfigContext {
  /** The command's options. `config` is the path of `server.properties`. */
  readonly given: { readonly config: string | undefined }
  readonly io: Pick<CommandIo, 'readFile' | 'printError' | 'environment'>
}

export function readServerConfig({ given, io }: ConfigContext): BrokerConfig {
  const { config: file } = given
  if (file === undefined) throw new UsageFailure('argument --config/-c is required')
  const content = io.readFile(file)
  try {
    return serverConfig({ file, content, overrides: {}, io }, line => io.printError(line))
  } catch (error) {
    throw error instanceof ConfigError ? new CommandFailure(error.message) : error
  }
}

/** Implements `kafka-storage info`. Returns the exit code 1 if a directory has a problem. */
export async function storageInfo(context: ConfigContext & { readonly io: CommandIo }): Promise<number> {
  const directories = [...readServerConfig(context).logDirectories].sort()
  const existingDirectories = directories.filter(path => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true)
  const metaFiles = existingDirectories.map(path => join(path, 'meta.properties')).filter(path => existsSync(path))
  const metaTexts = metaFiles.map(path => readFileSync(path, 'utf8'))
  const [firstMeta, ...otherMetas] = metaTexts.map(parseMetaProperties)
  const problems = [
    ...directories.filter(path => !existsSync(path)).map(path => `${path} does not exist`),
    ...directories
      .filter(path => existsSync(path) && !existingDirectories.includes(path))
      .map(path => `${path} is not a directory`),
    ...existingDirectories
      .filter(path => !metaFiles.includes(join(path, 'meta.properties')))
      .map(path => `${path} is not formatted.`),
    ...otherMetas.flatMap(({ clusterId, nodeId }) => {
      if (clusterId !== firstMeta?.clusterId) return ['Mismatched cluster IDs between storage directories.']
      return nodeId === firstMeta?.nodeId ? [] : ['Mismatched node IDs between storage directories.']
    }),
  ]
  const formatSection = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? '' : `${title}:\n${lines.map(line => `  ${line}\n`).join('')}\n`
  // The metadata that is printed is that of the first formatted directory.
  const properties = [...parseJavaProperties(metaTexts[0] ?? '')].sort(([a], [b]) => (a < b ? -1 : 1))
  const metadata = properties.map(([name, value]) => `${name}=${value}`).join(', ')
  await context.io.write(
    [
      formatSection(existingDirectories.length === 1 ? 'Found log directory' : 'Found log directories', existingDirectories),
      metadata === '' ? '' : `Found metadata: {${metadata}}\n\n`,
      formatSection(problems.length === 1 ? 'Found problem' : 'Found problems', problems),
    ].join(''),
  )
  return problems.length === 0 ? 0 : 1
}

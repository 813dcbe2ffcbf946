import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type BrokerConfig, ConfigError } from '../../../../broker-core/broker/config/broker-config.ts'
import { parseMetaProperties } from '../../../../broker-core/broker/storage/directory/meta-properties.ts'
import { parseJavaProperties } from '../../../shared/text/java-properties.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { serverConfig } from './server-properties.ts'

interface ConfigContext {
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

/** `storage info`: exits with 1 if a directory is missing, not formatted, or belongs to another node. */
export async function storageInfo(context: ConfigContext & { readonly io: CommandIo }): Promise<number> {
  const directories = [...readServerConfig(context).logDirectories].sort()
  const found = directories.filter(path => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true)
  const files = found.map(path => join(path, 'meta.properties')).filter(path => existsSync(path))
  const contents = files.map(path => readFileSync(path, 'utf8'))
  const [first, ...others] = contents.map(parseMetaProperties)
  const problems = [
    ...directories.filter(path => !existsSync(path)).map(path => `${path} does not exist`),
    ...directories.filter(path => existsSync(path) && !found.includes(path)).map(path => `${path} is not a directory`),
    ...found.filter(path => !files.includes(join(path, 'meta.properties'))).map(path => `${path} is not formatted.`),
    ...others.flatMap(({ clusterId, nodeId }) => {
      if (clusterId !== first?.clusterId) return ['Mismatched cluster IDs between storage directories.']
      return nodeId === first?.nodeId ? [] : ['Mismatched node IDs between storage directories.']
    }),
  ]
  const listed = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? '' : `${title}:\n${lines.map(line => `  ${line}\n`).join('')}\n`
  const values = [...parseJavaProperties(contents[0] ?? '')].sort(([a], [b]) => (a < b ? -1 : 1))
  const metadata = values.map(([name, value]) => `${name}=${value}`).join(', ')
  await context.io.write(
    [
      listed(found.length === 1 ? 'Found log directory' : 'Found log directories', found),
      metadata === '' ? '' : `Found metadata: {${metadata}}\n\n`,
      listed(problems.length === 1 ? 'Found problem' : 'Found problems', problems),
    ].join(''),
  )
  return problems.length === 0 ? 0 : 1
}

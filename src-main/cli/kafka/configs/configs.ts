// The counterpart of `kafka-configs.sh`. An *entity* is the owner of settings, such as a topic or a user. Users, clients and IP addresses
// have quotas, for which Kafka has separate APIs. `given` holds the parsed options.
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import { parseConfigPairs, parseEntities, type Entity } from './config-entities.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, text, repeatableOption } from '../../shell/options.ts'
import { commandProperties } from '../../shell/properties.ts'

const options = {
  describe: flag('show settings'),
  alter: flag('change settings'),
  'entity-type': repeatableOption(
    'TYPE',
    'topics, brokers, broker-loggers, users, clients, ips, groups or client-metrics; users and clients can be combined',
  ),
  'entity-name': repeatableOption('NAME', 'a topic name, a broker id, … (default: all entities of the type)'),
  'entity-default': flag('the default of all brokers, users, clients or addresses'),
  topic: text('TOPIC', 'short for --entity-type topics --entity-name TOPIC; the following options work alike'),
  broker: text('ID', ''),
  'broker-logger': text('ID', ''),
  client: text('ID', ''),
  user: text('NAME', ''),
  ip: text('ADDRESS', ''),
  group: text('GROUP', ''),
  'client-metrics': text('NAME', ''),
  'broker-defaults': flag('short for --entity-type brokers --entity-default; the following options work alike'),
  'client-defaults': flag(''),
  'user-defaults': flag(''),
  'ip-defaults': flag(''),
  all: flag('with --describe: all settings, not only those that were changed'),
  'add-config': text('NAME=VALUE,…', 'settings to change; put values with commas in brackets: cleanup.policy=[compact,delete]'),
  'add-config-file': text('FILE', 'a properties file with the settings to change'),
  'delete-config': text('NAME,…', 'settings to reset to their defaults'),
}

export type ConfigsContext = CommandContext<typeof options>

export interface ConfigAlterations {
  readonly set: readonly (readonly [name: string, value: string])[]
  readonly remove: readonly string[]
}

export const configs = defineCommand({
  summary: 'Shows and changes settings of topics, brokers, groups and client metrics, quotas, and SCRAM passwords.',
  options,
  examples: ['--alter --topic orders --add-config retention.ms=86400000'],
  errorPrefix: 'Error while executing config command: ',
  async run(context) {
    const { given, words: rawArguments } = context
    if (given.describe === given.alter) throw new UsageFailure('Command must include exactly one action: --describe, --alter')
    // The raw arguments are needed, because types and names are paired by their order.
    const entities = parseEntities(rawArguments)
    const isQuota = entities.some(it => ['users', 'clients', 'ips'].includes(it.type))
    if (given.describe) {
      if (isQuota) await (await import('./configs-quotas.ts')).describeQuotas(context, entities)
      else await (await import('./configs-resources.ts')).describeResources(context, entities[0] as Entity)
      return
    }
    const changes = parseAlterations(context)
    const unnamed = entities.find(it => it.name === undefined)
    if (unnamed !== undefined) throw new UsageFailure(`An entity name must be specified with --alter of ${unnamed.type}`)
    if (isQuota) await (await import('./configs-quotas.ts')).alterQuotas(context, entities, changes)
    else await (await import('./configs-resources.ts')).alterResource(context, entities[0] as Entity, changes)
    await context.io.write(`Completed updating ${describeEntity(entities[0] as Entity)}.\n`)
  },
})

function parseAlterations({ given, io }: ConfigsContext): ConfigAlterations {
  const { 'add-config': added, 'add-config-file': file, 'delete-config': removed } = given
  if ((added ?? file ?? removed) === undefined)
    throw new UsageFailure('At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter')
  if (added !== undefined && file !== undefined)
    throw new UsageFailure('Only one of --add-config or --add-config-file must be specified')
  const noOverrides: string[] = []
  const set = file === undefined ? parseConfigPairs(added ?? '') : [...commandProperties(io, file, noOverrides)]
  const remove = (removed ?? '')
    .split(',')
    .map(name => name.trim())
    .filter(name => name !== '')
  return { set, remove }
}

/** Returns a text such as `config for topic orders`, with the type in the singular. A null name stands for the type's default. */
const describeEntity = ({ type, name }: Entity): string =>
  name === null ? `default config for ${type} in the cluster` : `config for ${type.slice(0, -1)} ${name}`

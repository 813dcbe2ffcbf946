// `kafka-client-metrics.sh`: manages the subscriptions that tell clients which metrics to push to the brokers (KIP-714). Each subscription
// is a config resource. `context.given` has the values of the options.
import { randomBytes } from 'node:crypto'
import { alterConfigs, type ConfigChange, describeConfigs } from '../../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { defineCommand, type CommandContext, chosenAction } from '../../shell/command.ts'
import { clientMetricsNames } from './configs-resources.ts'
import { UsageFailure, expectDone } from '../../shell/failure.ts'
import { flag, text } from '../../shell/options.ts'

const options = {
  list: flag('list the subscriptions'),
  describe: flag('show their configs'),
  alter: flag('create or change a subscription'),
  delete: flag('delete a subscription'),
  name: text('NAME', 'the subscription'),
  'generate-name': flag('with --alter: create a subscription with a random name'),
  interval: text('MS', 'the push interval; an empty value restores the default'),
  match: text('SELECTOR=PATTERN,…', 'which clients: client_id, client_software_name, client_source_address, …'),
  metrics: text('PREFIX,…', 'which metrics, by name prefix'),
}

type Context = CommandContext<typeof options>

const actions = { list, describe, alter, delete: remove }
/** The config that each option sets. */
const configNames = { interval: 'interval.ms', match: 'match', metrics: 'metrics' } as const

export const clientMetrics = defineCommand({
  summary: 'Configures which metrics clients send to the brokers.',
  options,
  examples: ['--alter --name slow --metrics org.apache.kafka.producer --interval 60000'],
  async run(context) {
    const action = chosenAction(actions, context.given, '--alter, --delete, --describe or --list.')
    await actions[action](context)
  },
})

async function list(context: Context): Promise<void> {
  const names = await clientMetricsNames(await context.connect())
  await context.io.write(context.given.json ? `${JSON.stringify(names, null, 2)}\n` : `${names.join('\n')}\n`)
}

/** Returns the configs of a subscription, sorted by name. */
const fetchConfigs = async (client: KafkaClient, name: string) => {
  const [described] = await describeConfigs(client, [{ type: 'clientMetrics', name }])
  return [...(described?.configs ?? [])].sort((a, b) => (a.name < b.name ? -1 : 1))
}

async function describe(context: Context): Promise<void> {
  const { given, io } = context
  const client = await context.connect()
  const names = given.name === undefined ? await clientMetricsNames(client) : [given.name]
  const subscriptions = await Promise.all(names.map(async name => ({ name, values: await fetchConfigs(client, name) })))
  if (given.json) {
    const rows = subscriptions.map(({ name, values }) => ({ name, ...Object.fromEntries(values.map(it => [it.name, it.value])) }))
    return io.write(`${JSON.stringify(rows, null, 2)}\n`)
  }
  const sections = subscriptions.map(
    ({ name, values }) => `Client metrics configs for ${name} are:\n${values.map(it => `  ${it.name}=${it.value}\n`).join('')}`,
  )
  await io.write(sections.join(''))
}

async function alter(context: Context): Promise<void> {
  const { given, io } = context
  const name = given.name ?? (given['generate-name'] ? randomBytes(16).toString('base64url') : undefined)
  if (name === undefined) throw new UsageFailure('One of --name or --generate-name must be specified with --alter.')
  const changes = (Object.keys(configNames) as (keyof typeof configNames)[]).flatMap((option): ConfigChange[] => {
    const value = given[option]
    if (value === undefined) return []
    return [
      value === ''
        ? { name: configNames[option], operation: 'remove', value: null }
        : { name: configNames[option], operation: 'set', value },
    ]
  })
  expectDone(await alterConfigs(await context.connect(), { type: 'clientMetrics', name }, changes))
  await io.write(`Altered client metrics config for ${name}.\n`)
}

/** A subscription is deleted by removing all of its configs. */
async function remove(context: Context): Promise<void> {
  const { name } = context.given
  if (name === undefined) throw new UsageFailure('A client metrics resource must be specified with --delete: give --name')
  const client = await context.connect()
  const changes = (await fetchConfigs(client, name)).map(it => ({ name: it.name, operation: 'remove' as const, value: null }))
  if (changes.length > 0) expectDone(await alterConfigs(client, { type: 'clientMetrics', name }, changes))
  await context.io.write(`Deleted client metrics config for ${name}.\n`)
}

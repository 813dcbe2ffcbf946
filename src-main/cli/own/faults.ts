// The `faults` command, which adds, lists and removes the injected faults of a running local cluster. The options of `add` are passed on as
// the fields of the fault, and the cluster validates them.
import type { FaultView } from '../../contract/views/faults.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import { CommandCluster, requireHost } from '../connection/command-cluster.ts'
import { connectToApp } from '../connection/running-cluster.ts'
import { joinLines } from '../shell/escaped-io.ts'
import { defineCommand } from '../shell/command.ts'
import { UsageFailure } from '../shell/failure.ts'
import { inGroup, flag, text, typedInteger } from '../shell/options.ts'

const faultOptions = {
  ...inGroup('what the fault applies to', {
    client: text('ID', 'only this client.id; * is a wildcard'),
    group: text('ID', 'only the clients of this consumer group or share group'),
    topic: text('NAME', 'only this topic'),
    api: text('NAME', 'only this API, such as Produce'),
    broker: typedInteger('ID', 'only this broker'),
  }),
  ...inGroup('faults of requests', {
    delay: text('TIME', 'delay responses by this time, such as 200ms; or the latency of a slow disk, follower or registry'),
    error: text('NAME', 'requests of --api fail with this error, such as NOT_ENOUGH_REPLICAS'),
    applied: flag('with --error: apply the request anyway'),
    lose: text('WHAT', 'request or response: the connection breaks before the request takes effect, or after it'),
    silent: flag('the connection stays open, but gets no responses'),
    duplicate: flag('produced records are written twice'),
  }),
  ...inGroup('faults of brokers and the registry', {
    disk: text('HOW', 'slow or full: the disk of --broker'),
    cut: text('ID,…', 'the brokers that --broker can no longer talk to, or all'),
    pause: flag('--broker is paused'),
    kill: flag('--broker crashes, and starts again when the fault ends'),
    stop: flag('--broker hands its partitions over and stops, and starts again when the fault ends'),
    follower: text('HOW', 'slow: --broker gets records from their leaders late'),
    coordinator: text('GROUP', 'another broker becomes the coordinator of this group'),
    registry: text('STATUS', 'the schema registry answers with this HTTP status; or slow'),
  }),
  ...inGroup('faults of a secured cluster', {
    certificate: text('HOW', 'expired or wrong-host: the certificate that a secured cluster presents'),
    password: text('HOW', 'changed: the password of --user is rejected'),
    deny: text('OPERATION', 'deny --user this operation on --resource, such as WRITE'),
    user: text('NAME', 'with --password or --deny: a user of the secured cluster'),
    resource: text('TYPE:NAME', 'with --deny: such as TOPIC:orders or GROUP:*'),
  }),
  ...inGroup('duration', {
    for: text('TIME', 'end the fault after this time, such as 5s; default 5m, at most 1h'),
    count: typedInteger('N', 'end the fault after this many hits'),
  }),
}

const actions = {
  add: 'add a fault, and print its id',
  list: 'list active and recently ended faults',
  remove: 'end the fault with the id that follows',
  clear: 'end all faults',
  url: 'print the address at which programs in any language add faults over HTTP',
}

export const faults = defineCommand({
  summary: 'Makes a local cluster misbehave for a while: errors, delays, lost responses, slow disks, dead brokers.',
  options: faultOptions,
  actions,
  ignoresConnectionVariable: () => true,
  examples: [
    'add --client billing --api Produce --error NOT_ENOUGH_REPLICAS --for 5s',
    'add --broker 2 --kill --for 30s',
    'clear',
  ],
  async run(context) {
    const { given: givenOptions, rest: positionalArguments, io } = context
    const givenFaultOptions = listGivenFaultOptions(givenOptions)
    const [firstFaultOption] = Object.keys(givenFaultOptions)
    const { action, id } = parseAction(positionalArguments, firstFaultOption)
    const host = await requireHost(await CommandCluster.find(context), 'faults')
    const cluster = connectToApp(host)
    const print = (jsonValue: unknown, textLines: readonly string[]) =>
      io.write(joinLines(givenOptions.json ? [JSON.stringify(jsonValue)] : textLines))
    const { connection } = host
    switch (action) {
      case 'add': {
        const addedFault = await cluster.call('faults.add', { connection, fault: givenFaultOptions })
        if (addedFault.warning !== undefined) io.printError(`Warning: ${addedFault.warning}`)
        return await print(addedFault, [formatFault(addedFault)])
      }
      case 'list': {
        const listedFaults = await cluster.call('faults.list', { connection })
        return await print(listedFaults, listedFaults.length === 0 ? ['No faults.'] : listedFaults.map(formatFault))
      }
      case 'remove':
        return void (await cluster.call('faults.remove', { connection, id }))
      case 'clear':
        return void (await cluster.call('faults.clear', { connection }))
      case 'url':
        // The URL comes from a file, which may be left over from a cluster that has stopped. In that case, this call fails.
        await cluster.call('faults.list', { connection })
        return await print(cluster.faultsUrl, [cluster.faultsUrl])
    }
  },
})

/** Returns the values of the fault options that are on the command line, by name. */
function listGivenFaultOptions(given: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const entries = Object.entries(given).filter(([name, value]) => name in faultOptions && value !== undefined && value !== false)
  return Object.fromEntries(entries.map(([name, value]) => [name, parseValue(name, value)]))
}

/** Parses arguments such as `list` or `remove 3`, and rejects fault options unless the action is `add`. Only `remove` uses the `id`. */
function parseAction([action = '', ...words]: readonly string[], firstFaultOption: string | undefined) {
  if (!Object.hasOwn(actions, action)) throw new UsageFailure(`choose one of ${Object.keys(actions).join(', ')}`)
  if (action !== 'add' && firstFaultOption !== undefined) throw new UsageFailure(`--${firstFaultOption} is only valid with add`)
  if (action === 'remove' && !/^\d{1,9}$/.test(words.join(' ')))
    throw new UsageFailure('remove takes the id of one fault: see list')
  if (action !== 'remove' && words.length > 0) throw new UsageFailure(`${action} takes only options, not ${words[0]}`)
  return { action: action as keyof typeof actions, id: Number(words[0] ?? 0) }
}

/**
 * Converts the broker ids of `--cut` and the HTTP status of `--registry` to numbers. Anything else stays text, and the cluster validates
 * it.
 */
function parseValue(name: string, value: unknown): unknown {
  if (name === 'cut' && /^\d+(,\d+)*$/.test(String(value))) return String(value).split(',').map(Number)
  return name === 'registry' && /^\d+$/.test(String(value)) ? Number(value) : value
}

const endingLabels = { time: 'Expired', count: 'Count reached', removal: 'Removed' }

function formatFault({ id, sentence: description, hits, leftMs, ended }: FaultView): string {
  const state = ended === null ? `${formatDuration(Math.ceil(leftMs / 1_000) * 1_000)} left` : endingLabels[ended.by]
  return `${id}  ${description} ${state}${hits === null ? '' : `, ${plural(hits, 'hit')}`}.`
}

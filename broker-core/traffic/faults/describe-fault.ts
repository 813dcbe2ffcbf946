// Describes an injected fault in words. Example: `{ api: 'Produce', delay: '2s' }` → "Produce requests are answered 2 s late."

import { isAlwaysApplied } from './error-rules.ts'
import { deniedPermission, type Fault, type FaultKind, kindOf } from './fault.ts'

/** Turns `500ms` into `500 ms`, and `2m` into `2 min`. */
const formatDuration = (time = ''): string =>
  time.replace(/(?<digit>\d)(?<unit>[a-z])/, '$<digit> $<unit>').replace(/ m$/, ' min')

/** Returns a phrase with a leading space, such as " at broker 2", or an empty string without a value. */
const optionalPhrase = (words: string, value: string | number | undefined): string =>
  value === undefined ? '' : ` ${words} ${value}`

/** Names the requests that a fault is limited to, as in " of billing-1 in the group billing for orders at broker 2". */
function describeSelection({ client, group, topic, broker }: Fault): string {
  const groupWords = client === undefined ? 'of the group' : 'in the group'
  return (
    optionalPhrase('of', client) +
    optionalPhrase(groupWords, group) +
    optionalPhrase('for', topic) +
    optionalPhrase('at broker', broker)
  )
}

const describeRequests = (fault: Fault): string =>
  `${fault.api === undefined ? '' : `${fault.api} `}requests${describeSelection(fault)}`

function describeError(fault: Fault): string {
  const { api = '', error = '', applied = false } = fault
  // `applied` means that the broker executes the request before the error is sent. For some errors it always does.
  const takesEffect = applied || isAlwaysApplied(api, error)
  return `${describeRequests(fault)} ${takesEffect ? 'take effect, but fail' : 'fail'} with ${error}`
}

/** A `cut` fault is a network partition between one broker and some or all of the others. */
function describeCutTargets({ cut = [] }: Fault): string {
  return cut === 'all' ? 'the other brokers' : `broker${cut.length === 1 ? '' : 's'} ${cut.join(', ')}`
}

function describeDenial(fault: Fault): string {
  const { operation, resourceType, resource } = deniedPermission(fault)
  const toWords = (name: string) => name.toLowerCase().replaceAll('_', ' ')
  const resourceText = resource === '*' ? `any ${toWords(resourceType)}` : `the ${toWords(resourceType)} ${resource}`
  return `the user ${fault.user} has lost the permission to ${toWords(operation)} ${resourceText}`
}

const sentences: Readonly<Record<FaultKind, (fault: Fault) => string>> = {
  delay: it => `${describeRequests(it)} are answered ${formatDuration(it.delay)} late`,
  error: describeError,
  lose: it =>
    `${describeRequests(it)} lose their connection ${it.lose === 'request' ? 'before they take' : 'after they took'} effect`,
  silent: it => `${describeRequests(it)} get no answer, and their connection stays silent`,
  duplicate: it => `records${describeSelection(it)} are written twice`,
  disk: it =>
    `the disk of broker ${it.broker} ${it.disk === 'full' ? 'is full' : `takes ${formatDuration(it.delay)} for each write`}`,
  cut: it => `broker ${it.broker} is cut from ${describeCutTargets(it)}`,
  pause: it => `broker ${it.broker} is paused`,
  kill: it => `broker ${it.broker} is killed`,
  stop: it => `broker ${it.broker} is stopped`,
  follower: it =>
    `broker ${it.broker} gets records${optionalPhrase('of', it.topic)} from their leaders ${formatDuration(it.delay)} late`,
  coordinator: it => `the coordinator of group ${it.coordinator} moves to another broker`,
  registry: it =>
    `the schema registry answers ${it.registry === 'slow' ? `${formatDuration(it.delay)} late` : `with status ${it.registry}`}`,
  certificate: it => `the certificate of the brokers ${it.certificate === 'expired' ? 'has expired' : 'is for another host'}`,
  password: it => `the password of ${it.user} has changed`,
  deny: describeDenial,
}

/** Describes a valid fault in one sentence, without its duration. */
export function describeFault(fault: Fault): string {
  const text = sentences[kindOf(fault)](fault)
  const countText = fault.count === 1 ? 'once' : `${fault.count} times`
  const countSuffix = fault.count === undefined ? '' : `, ${countText}`
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${countSuffix}.`
}

// The equivalent of `kafka-delegation-tokens.sh`, with the same options and output. `given` holds the parsed command-line options.
import { throwOnError } from '../../../../broker-core/client/client-error.ts'
import { createDelegationToken } from '../../../../broker-core/kafka/protocol/messages/38-create-delegation-token.ts'
import { renewDelegationToken } from '../../../../broker-core/kafka/protocol/messages/39-renew-delegation-token.ts'
import { expireDelegationToken } from '../../../../broker-core/kafka/protocol/messages/40-expire-delegation-token.ts'
import { describeDelegationToken } from '../../../../broker-core/kafka/protocol/messages/41-describe-delegation-token.ts'
import { parsePrincipal } from './acl-choice.ts'
import { ownerFields } from '../../../admin/access/delegation-tokens.ts'
import { defineCommand, type CommandContext, chosenAction } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, text, repeatableOption, integer } from '../../shell/options.ts'

const options = {
  create: flag('create a token'),
  renew: flag('extend the lifetime of a token'),
  expire: flag('expire a token early'),
  describe: flag('list tokens'),
  'owner-principal': repeatableOption(
    'User:NAME',
    'with --create: the owner of the token; with --describe: the owners whose tokens to list',
  ),
  'renewer-principal': repeatableOption('User:NAME', 'with --create: who else may renew it'),
  'max-life-time-period': integer('MS', "with --create: the maximum lifetime; -1 uses the brokers' limit"),
  'renew-time-period': integer('MS', "with --renew: the renewal period; -1 uses the brokers' default"),
  'expiry-time-period': integer('MS', 'with --expire: the time until it expires; -1 expires it immediately'),
  hmac: text('HMAC', 'with --renew and --expire: the secret of the token'),
}

type Context = CommandContext<typeof options>

/** Each action with the options that it needs. */
const actions = {
  create: { needs: ['max-life-time-period'], run: create },
  renew: { needs: ['hmac', 'renew-time-period'], run: renew },
  expire: { needs: ['hmac', 'expiry-time-period'], run: expire },
  describe: { needs: [], run: describe },
} as const satisfies Record<string, { needs: readonly (keyof typeof options)[]; run(context: Context): Promise<void> }>

export const delegationTokens = defineCommand({
  summary: 'Creates, renews, expires and lists delegation tokens. Requires an authenticated user.',
  options,
  examples: ['--command-config client.properties --describe'],
  async run(context) {
    const name = chosenAction(actions, context.given, '--create, --renew, --expire or --describe')
    const { needs, run } = actions[name]
    const missing = needs.find(option => context.given[option] === undefined)
    if (missing !== undefined) throw new UsageFailure(`Missing required argument "[${missing}]"`)
    await run(context)
  },
})

/** Splits each `User:alice` at its first colon, into the type and the name. */
const parsePrincipals = (input: readonly string[]) =>
  input.map(parsePrincipal).map(it => ({ principalType: it.replace(/:.*/s, ''), principalName: it.replace(/^[^:]*:/, '') }))

async function create(context: Context): Promise<void> {
  const { given, io } = context
  const renewers = parsePrincipals(given['renewer-principal'])
  const [owner] = parsePrincipals(given['owner-principal'])
  const maxLifetimeMs = given['max-life-time-period'] ?? -1
  await io.write(
    `Calling create token operation with renewers :[${given['renewer-principal'].join(', ')}] , max-life-time-period :${maxLifetimeMs}\n`,
  )
  const client = await context.connect()
  // The body depends on the request's version, because only version 3 and later can name an owner.
  const body = (version: number) => ({ ...ownerFields(owner, version), renewers, maxLifetimeMs })
  const { errorCode, ...token } = await client.send(createDelegationToken, body, { to: 'any' })
  throwOnError(errorCode, { api: createDelegationToken.name })
  const times = {
    issueTimestamp: token.issueTimestampMs,
    expiryTimestamp: token.expiryTimestampMs,
    maxTimestamp: token.maxTimestampMs,
  }
  await io.write(
    `Created delegation token with tokenId : ${token.tokenId}\n${formatTokenTable([{ ...token, ...times, renewers }])}`,
  )
}

async function renew(context: Context): Promise<void> {
  const { hmac = '', 'renew-time-period': renewPeriodMs = -1 } = context.given
  await context.io.write(`Calling renew token operation with hmac :${hmac} , renew-time-period :${renewPeriodMs}\n`)
  const client = await context.connect()
  const reply = await client.send(renewDelegationToken, { hmac: Buffer.from(hmac, 'base64'), renewPeriodMs }, { to: 'any' })
  throwOnError(reply.errorCode, { api: renewDelegationToken.name })
  await context.io.write(`Completed renew operation. New expiry date : ${formatMinute(reply.expiryTimestampMs)}\n`)
}

async function expire(context: Context): Promise<void> {
  const { hmac = '', 'expiry-time-period': expiryTimePeriodMs = -1 } = context.given
  await context.io.write(`Calling expire token operation with hmac :${hmac} , expire-time-period :${expiryTimePeriodMs}\n`)
  const client = await context.connect()
  const body = { hmac: Buffer.from(hmac, 'base64'), expiryTimePeriodMs }
  const reply = await client.send(expireDelegationToken, body, { to: 'any' })
  throwOnError(reply.errorCode, { api: expireDelegationToken.name })
  await context.io.write(`Completed expire operation. New expiry date : ${formatMinute(reply.expiryTimestampMs)}\n`)
}

async function describe(context: Context): Promise<void> {
  const { given, io } = context
  const owners = parsePrincipals(given['owner-principal'])
  const ownersText = owners.length === 0 ? 'for current user.' : `for owners: [${given['owner-principal'].join(', ')}]`
  if (!given.json) await io.write(`Calling describe token operation ${ownersText}\n`)
  const client = await context.connect()
  const reply = await client.send(describeDelegationToken, { owners: owners.length === 0 ? null : owners }, { to: 'any' })
  throwOnError(reply.errorCode, { api: describeDelegationToken.name })
  if (given.json) {
    const tokensWithoutSecrets = reply.tokens.map(({ hmac: _secret, ...rest }) => rest)
    return io.write(`${JSON.stringify(tokensWithoutSecrets, null, 2)}\n`)
  }
  await io.write(`Total number of tokens : ${reply.tokens.length}${formatTokenTable(reply.tokens)}`)
}

interface Principal {
  readonly principalType: string
  readonly principalName: string
}

interface Token extends Principal {
  readonly tokenId: string
  readonly hmac: Uint8Array
  readonly tokenRequesterPrincipalType: string
  readonly tokenRequesterPrincipalName: string
  readonly renewers: readonly Principal[]
  readonly issueTimestamp: number
  readonly expiryTimestamp: number
  readonly maxTimestamp: number
}

const columnWidths = [15, 30, 15, 15, 25, 15, 15, 15]
const columnTitles = ['TOKENID', 'HMAC', 'OWNER', 'REQUESTER', 'RENEWERS', 'ISSUEDATE', 'EXPIRYDATE', 'MAXDATE']
const formatPrincipal = ({ principalName, principalType }: Principal): string => `${principalType}:${principalName}`

function formatTokenTable(tokens: readonly Token[]): string {
  const rows = tokens.map(it => [
    it.tokenId,
    Buffer.from(it.hmac).toString('base64'),
    formatPrincipal(it),
    formatPrincipal({ principalType: it.tokenRequesterPrincipalType, principalName: it.tokenRequesterPrincipalName }),
    `[${it.renewers.map(formatPrincipal).join(', ')}]`,
    ...[it.issueTimestamp, it.expiryTimestamp, it.maxTimestamp].map(formatMinute),
  ])
  const formatRow = (cells: readonly string[]) => cells.map((cell, column) => cell.padEnd(columnWidths[column] ?? 0)).join(' ')
  return [columnTitles, ...rows].map(cells => `\n${formatRow(cells)}\n`).join('')
}

/** Formats a time to the minute in the local time zone, like Kafka's tool. */
function formatMinute(timestampMs: number): string {
  const local = new Date(timestampMs - new Date(timestampMs).getTimezoneOffset() * 60_000)
  return local.toISOString().slice(0, 16)
}

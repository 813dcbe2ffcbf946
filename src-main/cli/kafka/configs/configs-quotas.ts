// The part of the `configs` command (`kafka-configs.sh`) that describes and alters quotas and SCRAM credentials.
// An entity is a user, a client id or an IP address from the command line, and a quota may belong to a user and a client id together.
// An entity's name is null for the default entity of its type, and undefined if the command line gives no name, which means all.
import {
  describeScramUsers,
  removeScramPassword,
  type ScramMechanism,
  setScramPassword,
} from '../../../../broker-core/client/admin/scram-users.ts'
import { outcomeOf, throwOnError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { describeClientQuotas } from '../../../../broker-core/kafka/protocol/messages/48-describe-client-quotas.ts'
import { alterClientQuotas } from '../../../../broker-core/kafka/protocol/messages/49-alter-client-quotas.ts'
import type { Entity, EntityType } from './config-entities.ts'
import type { ConfigAlterations, ConfigsContext } from './configs.ts'
import { UsageFailure, expectDone } from '../../shell/failure.ts'
import { javaDouble } from '../../shell/java-compat.ts'

const protocolEntityTypes: Readonly<Partial<Record<EntityType, string>>> = { users: 'user', clients: 'client-id', ips: 'ip' }
const entityTypeLabels: Readonly<Record<string, string>> = { user: 'user-principal', 'client-id': 'client-id', ip: 'ip' }
const matchTypes = { exact: 0, default: 1, any: 2 } as const

const userQuotas = ['consumer_byte_rate', 'controller_mutation_rate', 'producer_byte_rate', 'request_percentage']
const quotaNames: Readonly<Partial<Record<EntityType, readonly string[]>>> = {
  users: userQuotas,
  clients: userQuotas,
  ips: ['connection_creation_rate'],
}
const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
const isMechanism = (name: string): name is ScramMechanism => (mechanisms as readonly string[]).includes(name)

interface QuotaEntry {
  readonly entity: readonly { readonly entityType: string; readonly entityName: string | null }[]
  readonly values: readonly { readonly key: string; readonly value: number }[]
}

export async function describeQuotas(context: ConfigsContext, entities: readonly Entity[]): Promise<void> {
  const { given, io } = context
  const client = await context.connect()
  const entries = await fetchQuotas(client, entities)
  const [firstEntity] = entities
  // SCRAM credentials are listed for one named user or for all users, but not for the default user.
  const selectsOnlyUsers = entities.length === 1 && firstEntity?.type === 'users' && firstEntity.name !== null
  const users = selectsOnlyUsers
    ? (await describeScramUsers(client)).filter(it => firstEntity.name === undefined || it.user === firstEntity.name)
    : []
  if (given.json) return io.write(`${JSON.stringify({ quotas: entries, scram: users }, null, 2)}\n`)
  const scramLines = users.map(({ user, credentials }) => {
    const shown = credentials.map(it => `${it.mechanism}=iterations=${it.iterations}`)
    return `SCRAM credential configs for user-principal '${user}' are ${shown.join(', ')}\n`
  })
  await io.write([...entries.map(formatQuotaLine), ...scramLines].join(''))
}

async function fetchQuotas(client: KafkaClient, entities: readonly Entity[]): Promise<readonly QuotaEntry[]> {
  const components = entities.map(({ type, name }) => ({
    entityType: protocolEntityTypes[type] ?? type,
    matchType: toMatchType(name),
    match: name ?? null,
  }))
  const reply = await client.send(describeClientQuotas, { components, strict: true }, { to: 'any' })
  throwOnError(reply.errorCode, { api: describeClientQuotas.name }, reply.errorMessage)
  return (reply.entries ?? []).map(({ entity, values }) => ({
    entity,
    values: [...values].sort((a, b) => (a.key < b.key ? -1 : 1)),
  }))
}

function toMatchType(name: Entity['name']): number {
  if (name === undefined) return matchTypes.any
  return name === null ? matchTypes.default : matchTypes.exact
}

function formatQuotaLine({ entity, values }: QuotaEntry): string {
  const partsWithClientIdLast = [...entity].sort(
    (a, b) => Number(a.entityType === 'client-id') - Number(b.entityType === 'client-id'),
  )
  const names = partsWithClientIdLast.map(({ entityType, entityName }) => {
    const shown = entityTypeLabels[entityType] ?? entityType
    return entityName === null ? `the default ${shown}` : `${shown} '${entityName}'`
  })
  return `Quota configs for ${names.join(', ')} are ${values.map(it => `${it.key}=${javaDouble(it.value)}`).join(', ')}\n`
}

export async function alterQuotas(
  context: ConfigsContext,
  entities: readonly Entity[],
  changes: ConfigAlterations,
): Promise<void> {
  const [firstEntity] = entities as [Entity, ...Entity[]]
  const names = [...changes.set.map(([name]) => name), ...changes.remove]
  const isAboutScram = names.some(isMechanism)
  if (isAboutScram && names.some(name => !isMechanism(name)))
    throw new UsageFailure(
      "Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.",
    )
  const validNames = quotaNames[firstEntity.type] ?? []
  const invalidNames = names.filter(name => !validNames.includes(name) && !(isMechanism(name) && firstEntity.type === 'users'))
  if (invalidNames.length > 0) {
    const kinds = firstEntity.type === 'users' ? 'quota and SCRAM credential' : 'quota'
    throw new UsageFailure(
      `Only ${kinds} configs can be added for '${firstEntity.type}' using --bootstrap-server. Unexpected config names: ${invalidNames.join(', ')}`,
    )
  }
  if (isAboutScram && (entities.length > 1 || typeof firstEntity.name !== 'string'))
    throw new UsageFailure('SCRAM passwords belong to one user: give --user NAME alone')
  const client = await context.connect()
  if (isAboutScram) await alterPasswords(client, firstEntity.name ?? '', changes)
  else await alterQuotaEntry(client, entities, changes)
}

async function alterQuotaEntry(
  client: KafkaClient,
  entities: readonly Entity[],
  { set, remove }: ConfigAlterations,
): Promise<void> {
  const invalidSetting = set.find(([, value]) => !Number.isFinite(Number(value)) || value === '')
  if (invalidSetting !== undefined)
    throw new UsageFailure(`Cannot parse quota configuration value for ${invalidSetting[0]}: ${invalidSetting[1]}`)
  const entity = entities.map(({ type, name }) => ({ entityType: protocolEntityTypes[type] ?? type, entityName: name ?? null }))
  const ops = [
    ...set.map(([key, value]) => ({ key, value: Number(value), remove: false })),
    ...remove.map(key => ({ key, value: 0, remove: true })),
  ]
  const reply = await client.send(alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false }, { to: 'controller' })
  for (const it of reply.entries) expectDone(outcomeOf(it.errorCode, it.errorMessage), { api: alterClientQuotas.name })
}

const iterationsDefault = 4096

/** Parses a text such as `iterations=8192,password=secret`. Each field is split at its first `=`, because a password may have more. */
function parseScramFields(text: string): Record<string, string> {
  const fields = text.split(',').map(field => field.trim().split(/=([^]*)/, 2))
  return Object.fromEntries(fields) as Record<string, string>
}

/** Applies settings such as `SCRAM-SHA-256=[iterations=8192,password=secret]`. The brackets have already been removed. */
async function alterPasswords(client: KafkaClient, user: string, { set, remove }: ConfigAlterations): Promise<void> {
  const errorContext = { api: 'AlterUserScramCredentials' }
  for (const [mechanism, value] of set) {
    const { iterations, password } = parseScramFields(value)
    if (password === undefined)
      throw new UsageFailure(`${mechanism} needs a password: ${mechanism}=[iterations=${iterationsDefault},password=…]`)
    const credential = {
      user,
      password,
      mechanism: mechanism as ScramMechanism,
      iterations: Number(iterations ?? iterationsDefault),
    }
    expectDone(await setScramPassword(client, credential), errorContext)
  }
  for (const mechanism of remove)
    expectDone(await removeScramPassword(client, { user, mechanism: mechanism as ScramMechanism }), errorContext)
}

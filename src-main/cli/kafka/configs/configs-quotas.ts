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

const quotaTypes: Readonly<Partial<Record<EntityType, string>>> = { users: 'user', clients: 'client-id', ips: 'ip' }
const shownTypes: Readonly<Record<string, string>> = { user: 'user-principal', 'client-id': 'client-id', ip: 'ip' }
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
  const entries = await quotasOf(client, entities)
  const [only] = entities
  const isOneUser = entities.length === 1 && only?.type === 'users' && only.name !== null
  const users = isOneUser ? (await describeScramUsers(client)).filter(it => only.name === undefined || it.user === only.name) : []
  if (given.json) return io.write(`${JSON.stringify({ quotas: entries, scram: users }, null, 2)}\n`)
  const scram = users.map(({ user, credentials }) => {
    const shown = credentials.map(it => `${it.mechanism}=iterations=${it.iterations}`)
    return `SCRAM credential configs for user-principal '${user}' are ${shown.join(', ')}\n`
  })
  await io.write([...entries.map(quotaLine), ...scram].join(''))
}

async function quotasOf(client: KafkaClient, entities: readonly Entity[]): Promise<readonly QuotaEntry[]> {
  const components = entities.map(({ type, name }) => ({
    entityType: quotaTypes[type] ?? type,
    matchType: name === undefined ? matchTypes.any : name === null ? matchTypes.default : matchTypes.exact,
    match: name ?? null,
  }))
  const reply = await client.send(describeClientQuotas, { components, strict: true }, { to: 'any' })
  throwOnError(reply.errorCode, { api: describeClientQuotas.name }, reply.errorMessage)
  return (reply.entries ?? []).map(({ entity, values }) => ({
    entity,
    values: [...values].sort((a, b) => (a.key < b.key ? -1 : 1)),
  }))
}

function quotaLine({ entity, values }: QuotaEntry): string {
  const sortPartitions = [...entity].sort((a, b) => Number(a.entityType === 'client-id') - Number(b.entityType === 'client-id'))
  const names = sortPartitions.map(({ entityType, entityName }) => {
    const shown = shownTypes[entityType] ?? entityType
    return entityName === null ? `the default ${shown}` : `${shown} '${entityName}'`
  })
  return `Quota configs for ${names.join(', ')} are ${values.map(it => `${it.key}=${javaDouble(it.value)}`).join(', ')}\n`
}

export async function alterQuotas(
  context: ConfigsContext,
  entities: readonly Entity[],
  changes: ConfigAlterations,
): Promise<void> {
  const [first] = entities as [Entity, ...Entity[]]
  const names = [...changes.set.map(([name]) => name), ...changes.remove]
  const isAboutScram = names.some(isMechanism)
  if (isAboutScram && names.some(name => !isMechanism(name)))
    throw new UsageFailure(
      "Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.",
    )
  const known = quotaNames[first.type] ?? []
  const unknown = names.filter(name => !known.includes(name) && !(isMechanism(name) && first.type === 'users'))
  if (unknown.length > 0) {
    const kinds = first.type === 'users' ? 'quota and SCRAM credential' : 'quota'
    throw new UsageFailure(
      `Only ${kinds} configs can be added for '${first.type}' using --bootstrap-server. Unexpected config names: ${unknown.join(', ')}`,
    )
  }
  if (isAboutScram && (entities.length > 1 || typeof first.name !== 'string'))
    throw new UsageFailure('SCRAM passwords belong to one user: give --user NAME alone')
  const client = await context.connect()
  if (isAboutScram) await alterPasswords(client, first.name ?? '', changes)
  else await alterEntry(client, entities, changes)
}

async function alterEntry(client: KafkaClient, entities: readonly Entity[], { set, remove }: ConfigAlterations): Promise<void> {
  const wrong = set.find(([, value]) => !Number.isFinite(Number(value)) || value === '')
  if (wrong !== undefined) throw new UsageFailure(`Cannot parse quota configuration value for ${wrong[0]}: ${wrong[1]}`)
  const entity = entities.map(({ type, name }) => ({ entityType: quotaTypes[type] ?? type, entityName: name ?? null }))
  const ops = [
    ...set.map(([key, value]) => ({ key, value: Number(value), remove: false })),
    ...remove.map(key => ({ key, value: 0, remove: true })),
  ]
  const reply = await client.send(alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false }, { to: 'controller' })
  for (const it of reply.entries) expectDone(outcomeOf(it.errorCode, it.errorMessage), { api: alterClientQuotas.name })
}

const iterationsDefault = 4096

/** Parses values such as `SCRAM-SHA-256=[iterations=8192,password=secret]`. */
async function alterPasswords(client: KafkaClient, user: string, { set, remove }: ConfigAlterations): Promise<void> {
  const request = { api: 'AlterUserScramCredentials' }
  for (const [mechanism, value] of set) {
    const { iterations, password } = Object.fromEntries(value.split(',').map(part => part.trim().split(/=([^]*)/, 2))) as Record<
      string,
      string
    >
    if (password === undefined)
      throw new UsageFailure(`${mechanism} needs a password: ${mechanism}=[iterations=${iterationsDefault},password=…]`)
    const credential = {
      user,
      password,
      mechanism: mechanism as ScramMechanism,
      iterations: Number(iterations ?? iterationsDefault),
    }
    expectDone(await setScramPassword(client, credential), request)
  }
  for (const mechanism of remove)
    expectDone(await removeScramPassword(client, { user, mechanism: mechanism as ScramMechanism }), request)
}

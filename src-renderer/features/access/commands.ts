// Builds the Kafka CLI commands that correspond to changes of users, quotas and tokens, for the user to copy. Secrets appear as `…`.
// `server` is the connection's command-line options, such as `--bootstrap-server localhost:9092`.
import { shellText } from '../../../src-main/shared/text/shell-text.ts'
import type { AccessUser, QuotaView } from '../../../src-main/contract/views/access.ts'

const entityTypes = { user: 'users', 'client-id': 'clients', ip: 'ips' } as const

function formatAlterCommand(entity: QuotaView['entity'], server: string, changes: readonly string[]): string {
  const entityOptions = entity.map(
    ({ name, type }) =>
      `--entity-type ${entityTypes[type]} ${name === null ? '--entity-default' : `--entity-name ${shellText(name)}`}`,
  )
  return ['kafka-configs', server, '--alter', ...entityOptions, ...changes].join(' ')
}

/** Kafka alters only one SCRAM mechanism per command. */
export const passwordCommands = (name: string, server: string): readonly string[] =>
  ['SCRAM-SHA-256', 'SCRAM-SHA-512'].map(mechanism =>
    formatAlterCommand([{ type: 'user', name }], server, [`--add-config '${mechanism}=[password=…]'`]),
  )

export const deleteUserCommand = ({ mechanisms, name }: AccessUser, server: string): string =>
  mechanisms.map(mechanism => formatAlterCommand([{ type: 'user', name }], server, [`--delete-config ${mechanism}`])).join('\n')

/** A null value removes that limit. */
export function quotaCommand(
  entity: QuotaView['entity'],
  limits: Readonly<Record<string, number | null>>,
  server: string,
): string {
  const assignments = Object.entries(limits).flatMap(([name, value]) => (value === null ? [] : [`${name}=${value}`]))
  const removed = Object.keys(limits).filter(name => limits[name] === null)
  return formatAlterCommand(entity, server, [
    ...(assignments.length === 0 ? [] : [`--add-config ${shellText(assignments.join(','))}`]),
    ...(removed.length === 0 ? [] : [`--delete-config ${shellText(removed.join(','))}`]),
  ])
}

interface TokenRequest {
  readonly owner: string | null
  readonly renewers: readonly string[]
  readonly lifeMs: number | null
}

/** Here and for a renewal, a null duration becomes -1, which selects the broker's default. */
export const createTokenCommand = ({ lifeMs, owner, renewers }: TokenRequest, server: string): string =>
  [
    `kafka-delegation-tokens ${server} --create --max-life-time-period ${lifeMs ?? -1}`,
    ...(owner === null ? [] : [`--owner-principal ${shellText(owner)}`]),
    ...renewers.map(renewer => `--renewer-principal ${shellText(renewer)}`),
  ].join(' ')

export const renewTokenCommand = (periodMs: number | null, server: string): string =>
  `kafka-delegation-tokens ${server} --renew --renew-time-period ${periodMs ?? -1} --hmac …`

/** A period of -1 expires the token immediately. */
export const expireTokenCommand = (server: string): string =>
  `kafka-delegation-tokens ${server} --expire --expiry-time-period -1 --hmac …`

/** The JAAS config with which a Java client authenticates by token. Unlike the commands above, it contains the secret. */
export const tokenJaasConfig = (tokenId: string, hmac: string): string =>
  `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="${tokenId}" password="${hmac}" tokenauth="true";`

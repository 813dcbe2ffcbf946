import { ConfigError } from '../../../../broker-core/broker/config/config-error.ts'
import { protocolOf } from '../../../../broker-core/broker/config/security-protocol.ts'
import { listItemsOf } from '../../../../broker-core/kafka/model/config-value.ts'
import {
  JaasError,
  type JaasSections,
  type LoginModule,
  loginModuleText,
  parseJaasFile,
  serverModules,
} from '../../../../broker-core/kafka/model/jaas.ts'
import { decodeText } from '../../../shared/text/decode-text.ts'
import { CommandFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { jaasFileIn, systemProperties } from '../../shell/java-compat.ts'

type Properties = ReadonlyMap<string, string>
type Files = Pick<CommandIo, 'environment' | 'readFile'>

/** Kafka's login module for each mechanism. */
const moduleClasses: Readonly<Record<string, string>> = {
  plain: 'org.apache.kafka.common.security.plain.PlainLoginModule',
  'scram-sha-256': 'org.apache.kafka.common.security.scram.ScramLoginModule',
  'scram-sha-512': 'org.apache.kafka.common.security.scram.ScramLoginModule',
  oauthbearer: 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule',
}

/**
 * Converts the JAAS file in `KAFKA_OPTS` to `listener.name.<listener>.<mechanism>.sasl.jaas.config` properties. As in Kafka, an explicit
 * property takes precedence, and the file is read only if one is missing. Throws ConfigError if it cannot be read.
 */
export function loginsOfJaasFile(given: Properties, files: Files, warn: (message: string) => void): Map<string, string> {
  const logins = new Map<string, string>()
  const java = systemProperties(files.environment)
  const path = jaasFileIn(java)
  if (path === undefined) return logins
  let sections: JaasSections | undefined
  for (const { listener, mechanism, property } of saslLogins(given).filter(login => !given.has(login.property))) {
    sections ??= readSections(path, java, files)
    const login = loginFor(mechanism, serverModules(sections, listener))
    if (login !== undefined) logins.set(property, loginModuleText(login))
    else warn(`${path} has no login module for ${mechanism.toUpperCase()} in a section KafkaServer or ${listener}.KafkaServer`)
  }
  return logins
}

/** Lists each SASL listener with each mechanism that it accepts or authenticates with. The names are in lower case. */
function saslLogins(given: Properties): { listener: string; mechanism: string; property: string }[] {
  const list = (name: string) => listItemsOf(given.get(name)?.toLowerCase() ?? '')
  const controllers = list('controller.listener.names')
  const listeners = new Set([...list('listeners').map(item => item.replace(/:.*/, '')), ...controllers])
  return [...listeners]
    .filter(listener => protocolOf(given, listener).startsWith('SASL'))
    .flatMap(listener => {
      const prefix = `listener.name.${listener}.`
      const accepted = list(
        given.has(`${prefix}sasl.enabled.mechanisms`) ? `${prefix}sasl.enabled.mechanisms` : 'sasl.enabled.mechanisms',
      )
      const mechanisms = new Set([
        ...accepted,
        ...(controllers.includes(listener) ? list('sasl.mechanism.controller.protocol') : []),
      ])
      return [...mechanisms].map(mechanism => ({ listener, mechanism, property: `${prefix}${mechanism}.sasl.jaas.config` }))
    })
}

function readSections(path: string, java: Properties, files: Files): JaasSections {
  try {
    return parseJaasFile(decodeText(files.readFile(path)).text, java)
  } catch (error) {
    const where = 'the JAAS file of -Djava.security.auth.login.config in KAFKA_OPTS'
    if (error instanceof JaasError) throw new ConfigError(`${where}: ${path}, ${error.message}`)
    throw error instanceof CommandFailure ? new ConfigError(`${where}: ${error.message}`) : error
  }
}

/**
 * As in Kafka, modules of the same class are merged, the first value of an option wins, and the broker's own user name and password may
 * come from another module. A class that is not Kafka's is passed on, so that it is validated like one in a property.
 */
function loginFor(mechanism: string, modules: readonly LoginModule[]): LoginModule | undefined {
  const own = modules.filter(({ module }) => module === moduleClasses[mechanism])
  const [first] = own
  if (first === undefined) return modules.find(({ module }) => !Object.values(moduleClasses).includes(module))
  const { username, password } = modules.find(({ options }) => 'username' in options)?.options ?? {}
  const fallback = username === undefined || password === undefined ? [] : Object.entries({ username, password })
  const options = [...fallback, ...own.toReversed().flatMap(module => Object.entries(module.options))]
  return { module: first.module, options: Object.fromEntries(options) }
}

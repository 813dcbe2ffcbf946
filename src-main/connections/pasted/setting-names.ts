// Matches a pasted setting's name, in any spelling and with any prefix, to the handler that applies it. The name is split into
// lower-case words, and the longest ending that has a handler is its known name. The words before that ending are its prefix.
// Example: `SPRING_KAFKA_BOOTSTRAP_SERVERS` has the known name `bootstrap.servers` and the prefix `spring`, `kafka`.
import { oncePer } from '../../base/once.ts'
import { addressSettings } from './address-settings.ts'
import { type Setting, type SettingHandler, createSetter } from './connection-draft.ts'
import { isWithoutEffect } from './ignored-settings.ts'
import { javaOptionSettings } from './java-options.ts'
import { kerberosSettings } from './security/kerberos-settings.ts'
import { separateCamelCase } from './security/login-names.ts'
import { oauthSettings } from './security/oauth-settings.ts'
import { registrySettings } from './registry-settings.ts'
import { saslSettings } from './security/sasl-settings.ts'
import { tlsSettings } from './security/tls-settings.ts'

/** Longer texts are not setting names. */
const nameCharactersMax = 200

const clientHandlers: Readonly<Record<string, SettingHandler>> = {
  ...saslSettings,
  ...oauthSettings,
  ...kerberosSettings,
  ...javaOptionSettings,
  ...tlsSettings,
  ...addressSettings,
  // The names that the consoles of hosted clusters show.
  host: createSetter((draft, value) => (draft.host = value)),
  port: createSetter((draft, value) => (draft.port = value)),
  username: createSetter(({ security }, value) => (security.username = value)),
  password: createSetter(({ secrets }, value) => (secrets.password = value)),
}

/** Converts the spellings of Spring and of environment variables to Kafka's, such as `trust.store` to `truststore`. */
const normalizeName = (name: string): string =>
  name
    .replace('trust.store', 'truststore')
    .replace('key.store', 'keystore')
    .replace('bootstrapservers', 'bootstrap.servers')
    .replace('schemaregistry', 'schema.registry')
    // For example, `sasl.config.username` becomes `sasl.username`.
    .replace(/\b(?<prefix>sasl|ssl|tls)\.config\./, '$<prefix>.')
    // In Redpanda Connect, `sasl` is a list of logins. The first one is used.
    .replace(/\bsasl\.0\./, 'sasl.')

/** Splits a name into its normalized words. */
export function splitName(name: string): readonly string[] {
  const dotted = separateCamelCase(name.slice(0, nameCharactersMax)).replace(/[_-]+/g, '.')
  return normalizeName(dotted.toLowerCase()).split('.')
}

/**
 * A setting can get a prefix from the title of its section in an ini file, such as `[ssl]`. This pattern is tested on the title and the
 * setting's name, joined by a space. It matches if both are about security, as in `ssl ssl.ca`.
 */
const securityNameAfterTitle = /^(?:security|sasl|ssl|tls) (?:security|sasl|ssl|tls)[._]/i

/** Splits a setting's name into words, including its implied prefix: `username` below `[sasl]` results in `sasl`, `username`. */
export function splitSettingName({ name, impliedPrefix }: Setting): readonly string[] {
  if (impliedPrefix === undefined) return splitName(name)
  // `ssl.ca.location` below `[ssl]` or `[security]` is already a complete name.
  const isPrefixRedundant = securityNameAfterTitle.test(`${impliedPrefix} ${name}`)
  return splitName(isPrefixRedundant ? name : `${impliedPrefix.replaceAll(' ', '.')}.${name}`)
}

/** A setting whose name ends with a name that Kafka's clients use. That alone does not mean that it is meant for Kafka. */
export interface KnownSetting {
  readonly setting: Setting
  /** The words before the known name, such as `spring`, `kafka`. */
  readonly prefix: readonly string[]
  /** The known name, such as `bootstrap.servers`. */
  readonly knownName: string
  readonly apply: SettingHandler
  /**
   * `address`: the bootstrap servers. `client`: any other setting for connecting to the brokers. `registry`: a setting of the
   * schema registry. `without-effect`: a known setting that does not affect the connection.
   */
  readonly kind: 'address' | 'client' | 'registry' | 'without-effect'
}

/** Other systems that have brokers. */
const otherBrokers = /^(?:mqtt|amqp|rabbit(?:mq)?|activemq|artemis|jms|celery|redis|pulsar|nats|rocketmq)$/

/** Returns undefined for an unknown setting. Settings of a schema registry are never used for the brokers. */
export const lookUpSetting = (setting: Setting): KnownSetting | undefined => lookUpOnce(setting).found

/** Caches the result for each setting. `oncePer` cannot cache undefined, so the result is wrapped in an object. */
const lookUpOnce = oncePer((setting: Setting) => ({ found: findKnownEnding(setting) }))

/** Tries each ending of the name, from the longest to the shortest, and returns the first that has a handler. */
function findKnownEnding(setting: Setting): KnownSetting | undefined {
  // Markup or an equals sign shows that the text was misread, and that the name includes a value.
  if (setting.isUnsupported || setting.name.length > nameCharactersMax || /[<>=]/.test(setting.name)) return undefined
  const words = splitSettingName(setting)
  for (let start = 0; start < words.length; start++) {
    const knownName = words.slice(start).join('.')
    const handler = findHandler(words.join('.'), knownName)
    if (handler === undefined) continue
    const wordBefore = words[start - 1] ?? ''
    if (handler.kind === 'address' && !isKafkaAddress(knownName, wordBefore, setting.value)) return undefined
    // Some known names, such as `kafka.user`, start with `kafka`. That word shows whom the setting is for, so it joins the prefix too.
    const prefixLength = words[start] === 'kafka' ? start + 1 : start
    return { setting, knownName, prefix: words.slice(0, prefixLength), ...handler }
  }
  return undefined
}

function findHandler(fullName: string, ending: string): Pick<KnownSetting, 'apply' | 'kind'> | undefined {
  const findIn = (table: typeof clientHandlers) => (Object.hasOwn(table, ending) ? table[ending] : undefined)
  const clientHandler = fullName.includes('schema.registry') ? undefined : findIn(clientHandlers)
  if (clientHandler !== undefined) {
    // All synonyms of `bootstrap.servers` share its handler.
    const isAddress = clientHandler === addressSettings['bootstrap.servers']
    return { apply: clientHandler, kind: isAddress ? 'address' : 'client' }
  }
  const registryHandler = findIn(registrySettings)
  if (registryHandler !== undefined) return { apply: registryHandler, kind: 'registry' }
  return isWithoutEffect(fullName, ending) ? { apply: () => undefined, kind: 'without-effect' } : undefined
}

/** A generic name may also belong to another system, as in `mqtt.brokers`, or be a switch, as in `bootstrap=true`. */
function isKafkaAddress(knownName: string, wordBefore: string, value: string): boolean {
  const isGeneric = /^(?:brokers|bootstrap|broker\.list)$/.test(knownName)
  if (!isGeneric) return true
  const isSwitch = /^(?:true|false)$/i.test(value)
  return !isSwitch && !otherBrokers.test(wordBefore)
}

/** True for a name that is spelled exactly as Java and librdkafka spell it, without a prefix. */
export const isJavaProperty = (setting: Setting): boolean =>
  setting.name.includes('.') && lookUpSetting(setting)?.knownName === setting.name

/** False if a name has characters which suggest that it is a piece of another format. Quarkus puts `%` before a profile: `%dev.kafka`. */
export const isPlausibleName = (name: string): boolean => /^%?(?:[\p{L}\d_./-]|\[\d+\]){1,200}$/u.test(name)

/** Names a setting in a message. Never includes the value, which may be a secret. */
export function describeSetting(setting: Setting): string {
  const { name, line = 1 } = setting
  const isName = isPlausibleName(name) || lookUpSetting(setting) !== undefined
  return `${isName ? name : 'A setting'} (line ${line})`
}

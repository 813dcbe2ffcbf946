// Reads the Kerberos settings of Java, librdkafka, Spring Boot and Flink from a client configuration that the user has pasted.
// The `draft` is the connection that is being built from it. Each handler stores one value in `draft.kerberos`, or returns an error
// message. `resolveKerberos` then decides between the keytab and the ticket cache.
// Example: `Krb5LoginModule required useKeyTab=true keyTab="a.keytab" principal="alice"` results in GSSAPI with that keytab.
import type { LoginModule } from '../../../../broker-core/kafka/model/jaas.ts'
import { defaultKerberosSettings, type KerberosSettings } from '../../../contract/views/app.ts'
import { type RecognizedSettings, type SettingHandler, createSetter } from '../connection-draft.ts'

/** Matches `kafka`, but not a whole principal such as `kafka/host@REALM`. */
const serviceNamePattern = /^[^\s/@]{1,200}$/

const applyServiceName: SettingHandler = (value, { kerberos }) => {
  if (!serviceNamePattern.test(value))
    return `The Kerberos service name ${value} is invalid: use only the first part of the brokers' principal, such as kafka.`
  kerberos.serviceName = value
  return undefined
}

/** Empty values are ignored, because templates and dumps of settings have them for whatever is not used. */
const storeUnlessEmpty = (field: 'principal' | 'keytabPrincipal' | 'keytab' | 'ticketCache' | 'configFile'): SettingHandler =>
  createSetter(({ kerberos }, value) => {
    if (value !== '') kerberos[field] = value
  })

const applyUseKeyTab = createSetter(({ kerberos }, value) => (kerberos.usesKeytab = value.toLowerCase() === 'true'))
const applyUseTicketCache = createSetter(({ kerberos }, value) => (kerberos.prefersTicketCache = value.toLowerCase() === 'true'))

/** The options of Java's Krb5LoginModule that affect a client. */
const moduleOptionHandlers: Readonly<Record<string, SettingHandler>> = {
  serviceName: applyServiceName,
  principal: storeUnlessEmpty('principal'),
  keyTab: storeUnlessEmpty('keytab'),
  ticketCache: storeUnlessEmpty('ticketCache'),
  useKeyTab: applyUseKeyTab,
  useTicketCache: applyUseTicketCache,
}

/** Applies the options of a Krb5LoginModule to the draft, and returns the first problem. */
export function applyKerberosModule({ options }: LoginModule, draft: RecognizedSettings): string | undefined {
  // This is the module's default, which its option `useKeyTab` may override below.
  draft.kerberos.usesKeytab = false
  const problems = Object.entries(moduleOptionHandlers).map(([name, apply]) => {
    const value = options[name]
    return value === undefined ? undefined : apply(value, draft, { name, value })
  })
  return problems.find(problem => problem !== undefined)
}

/** `-kt` or `-t`, and a path that may be quoted. */
const keytabOption = /\s-k?t\s+["']?(?<keytab>[^\s"'%]+)["']?/
const flagsWithoutValue = /(?:\s+-[kRV])*/
/** A word that may be quoted, and is neither a flag nor a shell operator. */
const principalArgument = /\s+["']?(?<principal>[^\s"'%|;-][^\s"';]*)/
/** Matches `kinit -kt KEYTAB PRINCIPAL`. `%` is excluded above, so that librdkafka's default with its `%{…}` references does not match. */
const kinitArguments = new RegExp(keytabOption.source + flagsWithoutValue.source + principalArgument.source)

/** The kinit command is never run, but it may be the only setting that names the keytab and the principal. */
const applyKinitCommand = createSetter(({ kerberos }, command) => {
  const { keytab, principal } = kinitArguments.exec(command)?.groups ?? {}
  if (keytab === undefined || principal === undefined) return
  kerberos.keytab ??= keytab
  kerberos.keytabPrincipal ??= principal
})

export const kerberosSettings: Readonly<Record<string, SettingHandler>> = {
  'sasl.kerberos.service.name': (value, draft, setting) =>
    value === '' || value === 'null' ? undefined : applyServiceName(value, draft, setting),
  // librdkafka passes its principal only to kinit. Without a keytab, it uses whichever ticket is in the cache.
  'sasl.kerberos.principal': storeUnlessEmpty('keytabPrincipal'),
  'sasl.kerberos.keytab': storeUnlessEmpty('keytab'),
  'sasl.kerberos.kinit.cmd': applyKinitCommand,
  // With `resolve_canonical_bootstrap_servers_only`, a host alias is resolved to its canonical name for the broker's principal.
  'client.dns.lookup': createSetter((draft, value) => (draft.resolvesAliases = /canonical/i.test(value))),
  'java.security.krb5.conf': storeUnlessEmpty('configFile'),
  // The environment variables of MIT Kerberos.
  'krb5.config': storeUnlessEmpty('configFile'),
  krb5ccname: storeUnlessEmpty('ticketCache'),
  'krb5.ccname': storeUnlessEmpty('ticketCache'),
  'krb5.client.ktname': storeUnlessEmpty('keytab'),
  // Spring Boot, whose default login module is Kerberos.
  'jaas.options.service.name': applyServiceName,
  'jaas.options.principal': storeUnlessEmpty('principal'),
  'jaas.options.key.tab': storeUnlessEmpty('keytab'),
  'jaas.options.ticket.cache': storeUnlessEmpty('ticketCache'),
  'jaas.options.use.key.tab': applyUseKeyTab,
  'jaas.options.use.ticket.cache': applyUseTicketCache,
  // Flink.
  'security.kerberos.login.principal': storeUnlessEmpty('principal'),
  'security.kerberos.login.keytab': storeUnlessEmpty('keytab'),
  'security.kerberos.krb5.conf.path': storeUnlessEmpty('configFile'),
}

/**
 * Returns the Kerberos settings, if the text has any and the mechanism is GSSAPI. GSSAPI is the default of Java and librdkafka,
 * so this function sets it in the draft unless the text names another mechanism or has a password.
 */
export function resolveKerberos(draft: RecognizedSettings): KerberosSettings | undefined {
  const { security, secrets, kerberos, resolvesAliases = false } = draft
  warnIfAliasesAffectTls(draft)
  // `client.dns.lookup` affects the brokers' principals, but is also common without Kerberos, so it does not imply GSSAPI.
  const hasKerberosDnsSetting = resolvesAliases && security.mechanism === 'GSSAPI'
  const hasKerberosSettings = Object.keys(kerberos).length > 0 || hasKerberosDnsSetting
  if (!hasKerberosSettings) return undefined
  const mayUseSasl = security.protocol === undefined || security.protocol.startsWith('sasl')
  if (mayUseSasl && secrets.password === undefined) security.mechanism ??= 'GSSAPI'
  return security.mechanism === 'GSSAPI' ? buildKerberosSettings(draft) : undefined
}

function warnIfAliasesAffectTls({ security, resolvesAliases = false, warnings }: RecognizedSettings): void {
  const verifiesHostName = security.protocol?.endsWith('tls') === true && security.verifyName !== false
  if (resolvesAliases && verifiesHostName)
    warnings.push('client.dns.lookup does not apply to TLS: the certificates must also name the bootstrap address.')
}

/** Chooses between the keytab and the ticket cache. Adds a problem to the draft if the keytab or its principal is missing. */
function buildKerberosSettings({ kerberos, problems, resolvesAliases = false }: RecognizedSettings): KerberosSettings {
  const { usesKeytab, keytabPrincipal, prefersTicketCache = false, ...explicitSettings } = kerberos
  const keytab = chooseKeytab(kerberos)
  // `keytabPrincipal` is from librdkafka's settings or a kinit command, and only applies together with a keytab.
  const fallbackPrincipal = keytab === null ? null : keytabPrincipal
  const principal = explicitSettings.principal ?? fallbackPrincipal ?? null
  const requiresKeytab = usesKeytab === true && !prefersTicketCache
  if (requiresKeytab && keytab === null) problems.push('useKeyTab is true, but there is no keyTab: add the path of the keytab.')
  if (keytab !== null && principal === null) problems.push(`There is no principal for the keytab ${keytab}: add it.`)
  return {
    ...defaultKerberosSettings,
    ...explicitSettings,
    keytab,
    principal,
    ...(prefersTicketCache && keytab !== null ? { prefersTicketCache } : {}),
    ...(resolvesAliases ? { resolvesAliases } : {}),
  }
}

/** Returns null if only the ticket cache is used. */
function chooseKeytab({ keytab, usesKeytab, prefersTicketCache, principal }: RecognizedSettings['kerberos']): string | null {
  if (usesKeytab === false) return null
  // With `useTicketCache`, Java tries the cache first, and can only fall back on the keytab if a principal is set.
  if (prefersTicketCache === true && principal === undefined) return null
  return keytab ?? null
}

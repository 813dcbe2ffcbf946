import type { LoginModule } from '../../../broker-core/kafka/model/jaas.ts'
import { defaultKerberosSettings, type KerberosSettings } from '../../contract/views/app.ts'
import { type ConnectionDraft, type SettingHandler, storing } from './connection-draft.ts'

const serviceName: SettingHandler = (value, { kerberos }) => {
  if (!/^[^\s/@]{1,200}$/.test(value))
    return `The Kerberos service name ${value} is invalid: use only the first part of the brokers' principal, such as kafka.`
  kerberos.serviceName = value
  return undefined
}

/** Templates and dumps of settings have empty values for what is not used. */
const text = (field: 'principal' | 'keytabPrincipal' | 'keytab' | 'ticketCache' | 'configFile'): SettingHandler =>
  storing(({ kerberos }, value) => {
    if (value !== '') kerberos[field] = value
  })

const useKeyTab = storing(({ kerberos }, value) => (kerberos.usesKeytab = value.toLowerCase() === 'true'))
const useTicketCache = storing(({ kerberos }, value) => (kerberos.prefersTicketCache = value.toLowerCase() === 'true'))

/** The options of Java's Krb5LoginModule that affect a client. */
const moduleOptions: Readonly<Record<string, SettingHandler>> = {
  serviceName,
  principal: text('principal'),
  keyTab: text('keytab'),
  ticketCache: text('ticketCache'),
  useKeyTab,
  useTicketCache,
}

export function applyKerberosModule({ options }: LoginModule, draft: ConnectionDraft): string | undefined {
  draft.kerberos.usesKeytab = false
  const problems = Object.entries(moduleOptions).map(([name, apply]) => {
    const value = options[name]
    return value === undefined ? undefined : apply(value, draft, { name, value })
  })
  return problems.find(problem => problem !== undefined)
}

/** The command is never run. It may be the only setting that names the keytab and the principal. */
const applyKinitCommand = storing(({ kerberos }, command) => {
  const [, keytab, principal] = /\s-k?t\s+["']?([^\s"'%]+)["']?(?:\s+-[kRV])*\s+["']?([^\s"'%|;-][^\s"';]*)/.exec(command) ?? []
  if (keytab === undefined || principal === undefined) return
  kerberos.keytab ??= keytab
  kerberos.keytabPrincipal ??= principal
})

export const kerberosSettings: Readonly<Record<string, SettingHandler>> = {
  'sasl.kerberos.service.name': (value, draft, setting) =>
    value === '' || value === 'null' ? undefined : serviceName(value, draft, setting),
  // librdkafka passes its principal only to kinit. Without a keytab, it uses whichever ticket is in the cache.
  'sasl.kerberos.principal': text('keytabPrincipal'),
  'sasl.kerberos.keytab': text('keytab'),
  'sasl.kerberos.kinit.cmd': applyKinitCommand,
  'client.dns.lookup': storing((draft, value) => (draft.resolvesAliases = /canonical/i.test(value))),
  'java.security.krb5.conf': text('configFile'),
  // The environment variables of MIT Kerberos.
  'krb5.config': text('configFile'),
  krb5ccname: text('ticketCache'),
  'krb5.ccname': text('ticketCache'),
  'krb5.client.ktname': text('keytab'),
  // Spring Boot, whose default login module is Kerberos.
  'jaas.options.service.name': serviceName,
  'jaas.options.principal': text('principal'),
  'jaas.options.key.tab': text('keytab'),
  'jaas.options.ticket.cache': text('ticketCache'),
  'jaas.options.use.key.tab': useKeyTab,
  'jaas.options.use.ticket.cache': useTicketCache,
  // Flink.
  'security.kerberos.login.principal': text('principal'),
  'security.kerberos.login.keytab': text('keytab'),
  'security.kerberos.krb5.conf.path': text('configFile'),
}

/**
 * Returns the Kerberos settings, if the text has any. GSSAPI is the default mechanism of Java and librdkafka, so they select it unless the
 * text names another mechanism or has a password.
 */
export function resolveKerberos(draft: ConnectionDraft): KerberosSettings | undefined {
  const { security, secrets, kerberos, problems, resolvesAliases = false } = draft
  if (resolvesAliases && security.protocol?.endsWith('tls') && security.verifyName !== false)
    draft.warnings.push('client.dns.lookup does not apply to TLS: the certificates must also name the bootstrap address.')
  if (Object.keys(kerberos).length === 0 && !(resolvesAliases && security.mechanism === 'GSSAPI')) return undefined
  const usesSasl = security.protocol?.startsWith('sasl') ?? true
  if (usesSasl && secrets.password === undefined) security.mechanism ??= 'GSSAPI'
  if (security.mechanism !== 'GSSAPI') return undefined
  const { usesKeytab, keytabPrincipal, prefersTicketCache = false, ...named } = kerberos
  // Java tries the ticket cache first, and can only fall back on a keytab if it has a principal.
  const isCacheOnly = usesKeytab === false || (prefersTicketCache && named.principal === undefined)
  const keytab = isCacheOnly ? null : (named.keytab ?? null)
  const principal = named.principal ?? (keytab === null ? null : (keytabPrincipal ?? null))
  if (usesKeytab === true && keytab === null && !prefersTicketCache)
    problems.push('useKeyTab is true, but there is no keyTab: add the path of the keytab.')
  if (keytab !== null && principal === null) problems.push(`There is no principal for the keytab ${keytab}: add it.`)
  return {
    ...defaultKerberosSettings,
    ...named,
    keytab,
    principal,
    ...(prefersTicketCache && keytab !== null ? { prefersTicketCache } : {}),
    ...(resolvesAliases ? { resolvesAliases } : {}),
  }
}

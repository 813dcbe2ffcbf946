import { defaultKerberosSettings, type KerberosSettings } from '../../../../src-main/contract/views/app.ts'
import { dialogTexts } from '../dialog/dialog-texts.ts'

const { kerberos: kerberosTexts, signIn: signInTexts } = dialogTexts

/** The Kerberos (GSSAPI) fields of the connection dialog, as the user has typed them. */
export interface KerberosDraft {
  /** With `either`, the keytab is used only if the ticket cache has no valid ticket. */
  readonly ticketFrom: 'cache' | 'keytab' | 'either'
  readonly keytab: string
  readonly ticketCache: string
  readonly principal: string
  readonly serviceName: string
  readonly kerberosConfigFile: string
  /** Whether to use a host's canonical name in the service principal if the KDC does not know the host. */
  readonly resolvesAliases: boolean
}

function findTicketSource({ keytab, prefersTicketCache }: KerberosSettings): KerberosDraft['ticketFrom'] {
  if (keytab === null) return 'cache'
  return prefersTicketCache === true ? 'either' : 'keytab'
}

export const createKerberosDraft = (settings: KerberosSettings = defaultKerberosSettings): KerberosDraft => ({
  ticketFrom: findTicketSource(settings),
  keytab: settings.keytab ?? '',
  ticketCache: settings.ticketCache ?? '',
  principal: settings.principal ?? '',
  serviceName: settings.serviceName,
  kerberosConfigFile: settings.configFile ?? '',
  resolvesAliases: settings.resolvesAliases ?? false,
})

export const buildKerberosSettings = (draft: KerberosDraft): KerberosSettings => ({
  serviceName: draft.serviceName.trim(),
  principal: draft.principal.trim() || null,
  keytab: draft.ticketFrom === 'cache' ? null : draft.keytab.trim(),
  ticketCache: draft.ticketFrom === 'keytab' ? null : draft.ticketCache.trim() || null,
  configFile: draft.kerberosConfigFile.trim() || null,
  ...(draft.ticketFrom === 'either' ? { prefersTicketCache: true } : {}),
  ...(draft.resolvesAliases ? { resolvesAliases: true } : {}),
})

/** Returns an error message for each invalid field. */
export function validateKerberos(draft: KerberosDraft): Partial<Record<keyof KerberosDraft, string>> {
  const { serviceName, principal, keytab } = buildKerberosSettings(draft)
  // The service name is only the first part of a principal: `kafka` in `kafka/host@REALM`.
  const isServiceNameValid = /^[^\s/@]+$/.test(serviceName)
  const usesKeytab = keytab !== null
  return {
    ...(isServiceNameValid ? {} : { serviceName: kerberosTexts.serviceNameError }),
    ...(keytab === '' ? { keytab: signInTexts.required(kerberosTexts.keytab) } : {}),
    ...(usesKeytab && principal === null ? { principal: signInTexts.required(kerberosTexts.principal) } : {}),
  }
}

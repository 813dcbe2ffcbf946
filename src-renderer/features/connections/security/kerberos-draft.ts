import { defaultKerberosSettings, type KerberosSettings } from '../../../../src-main/contract/views/app.ts'
import { dialogTexts } from '../dialog/dialog-texts.ts'

const { kerberos: words, signIn } = dialogTexts

/** The raw input for the GSSAPI mechanism. */
export interface KerberosDraft {
  readonly ticketFrom: 'cache' | 'keytab' | 'either'
  readonly keytab: string
  readonly ticketCache: string
  readonly principal: string
  readonly serviceName: string
  readonly kerberosConfigFile: string
  readonly resolvesAliases: boolean
}

export const createKerberosDraft = (settings: KerberosSettings = defaultKerberosSettings): KerberosDraft => ({
  ticketFrom: settings.keytab === null ? 'cache' : settings.prefersTicketCache === true ? 'either' : 'keytab',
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
  ticketCache: (draft.ticketFrom !== 'keytab' && draft.ticketCache.trim()) || null,
  configFile: draft.kerberosConfigFile.trim() || null,
  ...(draft.ticketFrom === 'either' ? { prefersTicketCache: true } : {}),
  ...(draft.resolvesAliases ? { resolvesAliases: true } : {}),
})

export function validateKerberos(draft: KerberosDraft): Partial<Record<keyof KerberosDraft, string>> {
  const { serviceName, principal, keytab } = buildKerberosSettings(draft)
  return {
    ...(/^[^\s/@]+$/.test(serviceName) ? {} : { serviceName: words.serviceNameError }),
    ...(keytab === '' ? { keytab: signIn.required(words.keytab) } : {}),
    ...(keytab !== null && principal === null ? { principal: signIn.required(words.principal) } : {}),
  }
}

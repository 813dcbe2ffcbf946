import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { ConnectionView, RegistrySettings } from '../../../src-main/contract/views/app.ts'
import type { Draft, DraftProblems, SecretDraft } from './draft.ts'
import { texts } from './texts.ts'

/** The fields of the schema registry, as typed. */
export interface RegistryDraft {
  /** One or several addresses. */
  readonly registryUrl: string
  readonly registryUsername: string
  readonly registryCaPem: string
  readonly registryCertificatePem: string
  readonly registryVerify: boolean
  readonly registryProxyUrl: string
  readonly registryProxyUsername: string
  readonly registryPassword: SecretDraft
  readonly registryToken: SecretDraft
  readonly registryKeyPem: SecretDraft
  readonly registryProxyPassword: SecretDraft
}

const noSecret: SecretDraft = { text: '', isForgotten: false }

export const blankRegistry: RegistryDraft = {
  registryUrl: '',
  registryUsername: '',
  registryCaPem: '',
  registryCertificatePem: '',
  registryVerify: true,
  registryProxyUrl: '',
  registryProxyUsername: '',
  registryPassword: noSecret,
  registryToken: noSecret,
  registryKeyPem: noSecret,
  registryProxyPassword: noSecret,
}

export const registrySecrets = ['registryPassword', 'registryToken', 'registryKeyPem', 'registryProxyPassword'] as const

export const registryDraftOf = (registry: RegistrySettings | null): Partial<RegistryDraft> =>
  registry === null
    ? {}
    : {
        registryUrl: registry.url,
        registryUsername: registry.username ?? '',
        registryCaPem: registry.caPem ?? '',
        registryCertificatePem: registry.certificatePem ?? '',
        registryVerify: registry.verify ?? true,
        registryProxyUrl: registry.proxy?.url ?? '',
        registryProxyUsername: registry.proxy?.username ?? '',
      }

const urlsOf = (text: string): string[] => text.split(/[\s,;]+/).filter(url => url !== '')

/** Settings with their default value are left out. */
export function registryOf(draft: Draft): InputOf<'connections.add'>['registry'] {
  const urls = urlsOf(draft.registryUrl)
  if (urls.length === 0) return null
  const { registryCaPem: caPem, registryCertificatePem: certificatePem, registryProxyUrl: proxy } = draft
  return {
    url: urls.join(','),
    username: orNull(draft.registryUsername),
    ...(orNull(caPem) === null ? {} : { caPem }),
    ...(orNull(certificatePem) === null ? {} : { certificatePem }),
    ...(draft.logicalCluster === '' ? {} : { logicalCluster: draft.logicalCluster }),
    ...(draft.identityPool === '' ? {} : { identityPool: draft.identityPool }),
    ...(draft.registryVerify ? {} : { verify: false }),
    ...(orNull(proxy) === null ? {} : { proxy: { url: proxy.trim(), username: orNull(draft.registryProxyUsername) } }),
  }
}

const pemStart = /-----BEGIN [A-Z0-9 ]+-----/

export function registryProblems(draft: Draft, kept: ConnectionView['secretsKept'] | undefined): DraftProblems {
  const problems: { -readonly [Field in keyof DraftProblems]: DraftProblems[Field] } = {}
  const urls = urlsOf(draft.registryUrl)
  if (urls.length === 0) return problems
  if (!urls.every(url => /^https?:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/.test(url))) problems.registryUrl = texts.registry.addressError
  for (const field of ['registryCaPem', 'registryCertificatePem'] as const)
    if (draft[field] !== '' && !pemStart.test(draft[field])) problems[field] = texts.tls.notPem
  const isKeyKept = kept?.registryKey === true && !draft.registryKeyPem.isForgotten
  if (draft.registryKeyPem.text !== '' && !pemStart.test(draft.registryKeyPem.text)) problems.registryKeyPem = texts.tls.notPem
  else if (draft.registryCertificatePem !== '' && draft.registryKeyPem.text === '' && !isKeyKept)
    problems.registryKeyPem = texts.tls.keyMissing
  const proxy = draft.registryProxyUrl.trim()
  if (proxy !== '' && !/^https?:\/\/[^\s/?#@]+\/?$/.test(proxy)) problems.registryProxyUrl = texts.registry.proxyError
  return problems
}

const orNull = (text: string): string | null => (text.trim() === '' ? null : text.trim())

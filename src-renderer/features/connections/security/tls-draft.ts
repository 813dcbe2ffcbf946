// The TLS part of the connection dialog: its form state (the draft), its validation, and its conversion to and from saved settings.
// The trusted certificates, the client certificate and its private key are all PEM text.
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { ConnectionSecurity } from '../../../../src-main/contract/views/app.ts'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import { noSecret, type SecretDraft } from '../dialog/secret-draft.ts'

export interface TlsDraft {
  readonly caPem: string
  readonly certificatePem: string
  readonly serverName: string
  /** Whether the broker's certificate is verified at all. */
  readonly verify: boolean
  /** Whether the host name in the broker's certificate is verified too. */
  readonly verifyName: boolean
  /** The private key that the user has entered. A stored key is never shown, so empty text keeps it. */
  readonly keyPem: SecretDraft
  /** Decrypts the entered private key. Never stored. */
  readonly keyPassword: string
}

/** Fills the draft from saved settings, or with the defaults if there are none. */
export const createTlsDraft = (security: ConnectionSecurity | null): TlsDraft => ({
  caPem: security?.caPem ?? '',
  certificatePem: security?.certificatePem ?? '',
  serverName: security?.serverName ?? '',
  verify: security?.verify ?? true,
  verifyName: security?.verifyName ?? true,
  keyPem: noSecret,
  keyPassword: '',
})

export const hasEncryptedKey = ({ keyPem }: TlsDraft): boolean =>
  /BEGIN ENCRYPTED PRIVATE KEY|Proc-Type:\s*4,ENCRYPTED/.test(keyPem.text)

export const isPem = (text: string): boolean => /-----BEGIN [A-Z0-9 ]+-----/.test(text)

/** A blank certificate field is saved as empty, so it is valid. */
export const isInvalidCertificate = (text: string): boolean => text.trim() !== '' && !isPem(text)

type TlsProblems = { -readonly [Field in keyof TlsDraft]?: string }

/** Returns the error message of each invalid field. */
export function validateTlsDraft(draft: TlsDraft, isKeyStored: boolean): TlsProblems {
  const tlsTexts = dialogTexts.tls
  const problems: TlsProblems = {}
  if (isInvalidCertificate(draft.caPem)) problems.caPem = tlsTexts.notPem
  if (isInvalidCertificate(draft.certificatePem)) problems.certificatePem = tlsTexts.notPem
  if (draft.keyPem.text !== '' && !isPem(draft.keyPem.text)) problems.keyPem = tlsTexts.notPem
  const hasKey = draft.keyPem.text !== '' || isKeyStored
  if (draft.certificatePem.trim() !== '' && !hasKey) problems.keyPem = tlsTexts.keyMissing
  if (hasEncryptedKey(draft) && draft.keyPassword === '') problems.keyPassword = tlsTexts.keyPasswordMissing
  return problems
}

type SecurityInput = NonNullable<InputOf<'connections.add'>['security']>
type TlsSettings = Pick<SecurityInput, 'caPem' | 'certificatePem' | 'serverName' | 'verify' | 'verifyName'>

/** The values that are saved for a protocol without TLS. */
export const settingsWithoutTls: TlsSettings = { caPem: null, certificatePem: null, serverName: null, verify: true }

const blankToNull = (text: string): string | null => (text.trim() === '' ? null : text)

/** The private key is not included, because it is sent with the other secrets. */
export const buildTlsSettings = (draft: TlsDraft): TlsSettings => ({
  caPem: blankToNull(draft.caPem),
  certificatePem: blankToNull(draft.certificatePem),
  serverName: blankToNull(draft.serverName.trim()),
  verify: draft.verify,
  ...(draft.verifyName ? {} : { verifyName: false }),
})

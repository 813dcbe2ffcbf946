// The SASL part of the connection dialog's draft (its raw input). It decides which credentials each mechanism needs, and converts
// between the draft and the saved settings. With OAUTHBEARER, the user and password fields hold the client ID and the client secret.
import type { AwsSettings, ConnectionSecurity } from '../../../../src-main/contract/views/app.ts'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import { noSecret } from '../dialog/secret-draft.ts'
import { buildKerberosSettings, createKerberosDraft, type KerberosDraft, validateKerberos } from './kerberos-draft.ts'
import { buildOauthSettings, createOauthDraft, type OauthDraft, validateOauth } from './oauth-draft.ts'

export type Mechanism = NonNullable<ConnectionSecurity['mechanism']>

/** The raw input for SASL, except the user and the password. */
export interface SaslDraft extends KerberosDraft, OauthDraft {
  readonly mechanism: Mechanism
  readonly awsCredentials: AwsSettings['credentials']
  readonly awsProfile: string
  readonly awsRegion: string
}

export const blankSaslDraft: SaslDraft = {
  mechanism: 'PLAIN',
  ...createOauthDraft(),
  savedTokenFrom: null,
  allowedCommand: null,
  allowedFiles: [],
  oauthSecret: noSecret,
  awsCredentials: 'default',
  awsProfile: '',
  awsRegion: '',
  ...createKerberosDraft(),
}

/** AWS's default credentials chain also reads a profile. */
export const usesAwsProfile = (source: string): boolean => source === 'profile' || source === 'default'

type MechanismSettings = Pick<ConnectionSecurity, 'oauth' | 'aws' | 'kerberos'>

export function createSaslDraft({ oauth, aws, kerberos }: MechanismSettings): Partial<SaslDraft> {
  return {
    ...(oauth ? createOauthDraft(oauth) : {}),
    ...(aws ? { awsCredentials: aws.credentials, awsProfile: aws.profile ?? '', awsRegion: aws.region ?? '' } : {}),
    ...(kerberos ? createKerberosDraft(kerberos) : {}),
  }
}

/** Builds the selected mechanism's settings, excluding user and password. */
export function buildSaslSettings(draft: SaslDraft): MechanismSettings {
  if (draft.mechanism === 'GSSAPI') return { kerberos: buildKerberosSettings(draft) }
  if (draft.mechanism === 'AWS_MSK_IAM')
    return {
      aws: {
        credentials: draft.awsCredentials,
        profile: usesAwsProfile(draft.awsCredentials) ? draft.awsProfile.trim() || null : null,
        region: draft.awsRegion.trim() || null,
      },
    }
  return draft.mechanism === 'OAUTHBEARER' ? { oauth: buildOauthSettings(draft) } : {}
}

/** Whether the user and password fields are required. */
export function needsPassword({ mechanism, tokenFrom: tokenSource, tokenUrl, awsCredentials }: SaslDraft): boolean {
  switch (mechanism) {
    case 'GSSAPI':
      return false
    case 'AWS_MSK_IAM':
      // Other AWS credentials come from a profile or the environment.
      return awsCredentials === 'keys'
    case 'OAUTHBEARER':
      // Only the client credentials grant needs them. A `file:` URL points to a token that already exists.
      return tokenSource === 'endpoint' && !tokenUrl.startsWith('file:')
    default:
      return true
  }
}

/** Whether the user may enter an OAuth client ID, although the token source does not require one. */
export const acceptsOptionalClientId = ({ mechanism, tokenFrom: tokenSource }: SaslDraft): boolean =>
  mechanism === 'OAUTHBEARER' && ['refresh-token', 'password', 'client-assertion'].includes(tokenSource)

/** An optional client ID may come with a secret, unless a client assertion takes the secret's place. */
export const acceptsPassword = (draft: SaslDraft): boolean =>
  needsPassword(draft) || (acceptsOptionalClientId(draft) && draft.tokenFrom !== 'client-assertion')

export function validateSasl(draft: SaslDraft, isOauthSecretStored: boolean): Partial<Record<keyof SaslDraft, string>> {
  if (draft.mechanism === 'GSSAPI') return validateKerberos(draft)
  if (draft.mechanism === 'OAUTHBEARER') return validateOauth(draft, isOauthSecretStored)
  const isRegionInvalid = draft.awsRegion !== '' && !/^[a-z0-9-]+$/.test(draft.awsRegion.trim())
  return draft.mechanism === 'AWS_MSK_IAM' && isRegionInvalid ? { awsRegion: dialogTexts.signIn.regionError } : {}
}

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

/**
 * Whether user and password are required. They aren't with Kerberos, if AWS keys come from a profile or the environment, or if a command
 * or file provides the token.
 */
export function needsPassword({ mechanism, tokenFrom, tokenUrl, awsCredentials }: SaslDraft): boolean {
  if (mechanism === 'GSSAPI') return false
  if (mechanism === 'AWS_MSK_IAM') return awsCredentials === 'keys'
  return mechanism !== 'OAUTHBEARER' || (tokenFrom === 'endpoint' && !tokenUrl.startsWith('file:'))
}

/** Whether the token source may have a client id and secret although it does not require them. Public clients have no secret. */
export const hasOptionalClient = ({ mechanism, tokenFrom }: SaslDraft): boolean =>
  mechanism === 'OAUTHBEARER' && ['refresh-token', 'password', 'client-assertion'].includes(tokenFrom)

export const acceptsPassword = (draft: SaslDraft): boolean =>
  needsPassword(draft) || (hasOptionalClient(draft) && draft.tokenFrom !== 'client-assertion')

export function validateSasl(draft: SaslDraft, isOauthSecretStored: boolean): Partial<Record<keyof SaslDraft, string>> {
  if (draft.mechanism === 'GSSAPI') return validateKerberos(draft)
  if (draft.mechanism === 'OAUTHBEARER') return validateOauth(draft, isOauthSecretStored)
  const isRegionInvalid = draft.awsRegion !== '' && !/^[a-z0-9-]+$/.test(draft.awsRegion.trim())
  return draft.mechanism === 'AWS_MSK_IAM' && isRegionInvalid ? { awsRegion: dialogTexts.signIn.regionError } : {}
}

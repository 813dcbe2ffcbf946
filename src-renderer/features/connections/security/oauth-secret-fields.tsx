// The fields for the secret with which the app obtains an OAuth token. What the secret is depends on the token source (`draft.tokenFrom`):
// - For the password grant, it is a password, which comes with a username.
// - For an access token or a refresh token, it is that token. The user enters it, or names a file that contains it.
// - For the sources that use an assertion, which is a JWT that the app signs and sends to the token endpoint, it is the private key.
//   The user enters the key, or names a key file and enters the file's passphrase. A finished assertion can replace the key.
import type { AssertionSettings } from '../../../../src-main/contract/views/app.ts'
import { Checkbox, TextField } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import styles from '../connections.module.css'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import { type TokenSource, usesAssertion } from './oauth-draft.ts'
import { oauthTexts } from './oauth-texts.ts'
import { SecretField } from '../dialog/secret-field.tsx'
import type { FieldsProps } from '../dialog/draft.ts'

export function OauthSecretFields({ draft, change, problems, storedSecrets }: FieldsProps) {
  const { tokenFrom: source } = draft
  const isPrivateKey = usesAssertion(source) && draft.oauthFile.trim() === ''
  // A stored secret is only valid for the token source with which it was saved.
  const isStored = storedSecrets?.oauthSecret === true && draft.savedTokenFrom === source
  return (
    <div className={styles.pair}>
      {source === 'password' ? (
        <TextField
          label={dialogTexts.signIn.user}
          value={draft.oauthUser}
          onChange={oauthUser => change({ oauthUser })}
          error={problems.oauthUser}
        />
      ) : (
        <TextField
          label={usesAssertion(source) ? oauthTexts.keyFile : oauthTexts.tokenFile}
          mono
          value={draft.oauthFile}
          onChange={oauthFile => change({ oauthFile })}
          placeholder={dialogTexts.signIn.none}
        />
      )}
      <SecretField
        label={isPrivateKey ? oauthTexts.key : chooseSecretLabel(source)}
        value={draft.oauthSecret}
        isStored={isStored}
        onChange={oauthSecret => change({ oauthSecret })}
        error={problems.oauthSecret}
        {...(isPrivateKey ? { rows: 2 } : {})}
      />
    </div>
  )
}

function chooseSecretLabel(source: TokenSource): string {
  if (usesAssertion(source)) return oauthTexts.passphrase
  return source === 'password' ? dialogTexts.signIn.password : oauthTexts.sources[source].label
}

const algorithms = (['RS256', 'ES256'] as const).map(value => ({ value, label: value }))

/** The claims of the assertion, and the algorithm with which it is signed. */
export function AssertionFields({ draft: { assertion }, change }: FieldsProps) {
  const assertionTexts = oauthTexts.assertion
  const changeAssertion = (patch: Partial<AssertionSettings>) => change({ assertion: { ...assertion, ...patch } })
  return (
    <details className={styles.more}>
      <summary>{assertionTexts.title}</summary>
      <div className={styles.pair}>
        {(['issuer', 'subject', 'audience', 'templateFile'] as const).map(field => (
          <TextField
            key={field}
            label={assertionTexts[field]}
            value={assertion[field] ?? ''}
            onChange={text => changeAssertion({ [field]: text === '' ? null : text })}
            placeholder={dialogTexts.signIn.none}
          />
        ))}
        <div className={styles.choices}>
          <Select
            label={assertionTexts.algorithm}
            value={assertion.algorithm}
            options={algorithms}
            onChange={algorithm => changeAssertion({ algorithm })}
          />
          <Checkbox
            label={assertionTexts.includesId}
            checked={assertion.includesId}
            onChange={includesId => changeAssertion({ includesId })}
          />
        </div>
      </div>
    </details>
  )
}

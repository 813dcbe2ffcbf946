// The OAUTHBEARER fields of the connection dialog. Which ones appear depends on the token source: a token endpoint, a command, a cloud
// provider's CLI and so on. `draft` is the form's unsaved state, and `problems` has the error message of each invalid field.
import { useState } from 'react'
import { type AssertionSettings, listTokenFiles } from '../../../../src-main/contract/views/app.ts'
import { Checkbox, TextArea, TextField } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import styles from '../connections.module.css'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import {
  areFilesAllowed,
  buildOauthSettings,
  isCloudCli,
  type TokenSource,
  usesAssertion,
  usesEndpoint,
  usesOauthSecret,
  usesScope,
} from './oauth-draft.ts'
import { oauthTexts } from './oauth-texts.ts'
import { SecretField } from '../dialog/secret-field.tsx'
import type { FieldsProps } from '../dialog/draft.ts'

const tokenSources = Object.entries(oauthTexts.sources).map(([value, texts]) => ({ value: value as TokenSource, ...texts }))
const algorithms = (['RS256', 'ES256'] as const).map(value => ({ value, label: value }))

export function OauthFields(props: FieldsProps) {
  const { draft, change, problems } = props
  const { tokenFrom: source } = draft
  return (
    <>
      <div className={styles.choices}>
        <Select
          label={dialogTexts.signIn.tokenFrom}
          value={draft.tokenFrom}
          options={tokenSources}
          onChange={tokenFrom => change({ tokenFrom })}
        />
        {isCloudCli(source) && (
          <Checkbox
            label={oauthTexts.allow[source]}
            checked={draft.allowedCommand === source}
            onChange={isAllowed => change({ allowedCommand: isAllowed ? source : null })}
          />
        )}
      </div>
      {problems.allowedCommand !== undefined && (
        <span className="bad" role="alert">
          {problems.allowedCommand}
        </span>
      )}
      {source === 'command' && (
        <TextArea
          label={dialogTexts.signIn.command}
          rows={2}
          value={draft.command}
          onChange={command => change({ command })}
          placeholder="vault read -field=token identity/oidc/token/kafka"
          hint={dialogTexts.signIn.commandHint}
          error={problems.command}
        />
      )}
      {usesEndpoint(source) && (
        <div className={usesScope(source) ? styles.pair : undefined}>
          <TextField
            label={dialogTexts.signIn.endpoint}
            mono
            value={draft.tokenUrl}
            onChange={tokenUrl => change({ tokenUrl })}
            placeholder={usesScope(source) ? 'https://login.example.com/oauth2/token' : oauthTexts.imdsExample}
            error={problems.tokenUrl}
          />
          {usesScope(source) && (
            <TextField
              label={dialogTexts.signIn.scope}
              value={draft.scope}
              onChange={scope => change({ scope })}
              placeholder={dialogTexts.signIn.none}
            />
          )}
        </div>
      )}
      {usesOauthSecret(source) && <OauthSecretFields {...props} />}
      {usesAssertion(source) && <AssertionFields {...props} />}
      <FileConsent {...props} />
      <AdvancedOauthFields draft={draft} change={change} problems={problems} />
    </>
  )
}

/** Asks for permission to use the local files that the settings name. Their content is sent, so a pasted configuration cannot allow it. */
function FileConsent({ draft, change, problems }: FieldsProps) {
  const files = listTokenFiles(buildOauthSettings(draft))
  if (files.length === 0) return null
  return (
    <>
      <Checkbox
        label={oauthTexts.allowFiles(files)}
        checked={areFilesAllowed(draft)}
        onChange={isAllowed => change({ allowedFiles: isAllowed ? files : [] })}
      />
      {problems.allowedFiles !== undefined && (
        <span className="bad" role="alert">
          {problems.allowedFiles}
        </span>
      )}
    </>
  )
}

/** Collapsed by default, because these settings are rarely needed. */
function AdvancedOauthFields({ draft, change, problems }: Pick<FieldsProps, 'draft' | 'change' | 'problems'>) {
  const hasValues = draft.extensions !== '' || draft.tokenCaPem !== '' || draft.tokenAudience !== '' || draft.urlencodesHeader
  const [isOpen, setOpen] = useState(hasValues)
  return (
    <details className={styles.more} open={isOpen || hasValues} onToggle={event => setOpen(event.currentTarget.open)}>
      <summary>{usesEndpoint(draft.tokenFrom) ? dialogTexts.signIn.moreEndpoint : dialogTexts.signIn.more}</summary>
      <div className={styles.pair}>
        <TextField
          label={dialogTexts.signIn.extensions}
          mono
          value={draft.extensions}
          onChange={extensions => change({ extensions })}
          placeholder={dialogTexts.signIn.none}
          hint={dialogTexts.signIn.extensionsHint}
          error={problems.extensions}
        />
        {usesScope(draft.tokenFrom) && (
          <TextField
            label={oauthTexts.audience}
            value={draft.tokenAudience}
            onChange={tokenAudience => change({ tokenAudience })}
            placeholder={dialogTexts.signIn.none}
          />
        )}
        {usesEndpoint(draft.tokenFrom) && (
          <TextArea
            label={dialogTexts.signIn.endpointCertificates}
            rows={2}
            value={draft.tokenCaPem}
            onChange={tokenCaPem => change({ tokenCaPem })}
            placeholder={dialogTexts.tls.systemCertificates}
          />
        )}
        {usesScope(draft.tokenFrom) && (
          <Checkbox
            label={oauthTexts.urlencode}
            checked={draft.urlencodesHeader}
            onChange={urlencodesHeader => change({ urlencodesHeader })}
          />
        )}
      </div>
    </details>
  )
}

/** The token, password or private key that the source needs. A token or key can also be read from a file. */
function OauthSecretFields({ draft, change, problems, storedSecrets }: FieldsProps) {
  const { tokenFrom: source } = draft
  // Without a key file, the secret field takes the key itself. With one, it takes the file's passphrase.
  const isPrivateKey = usesAssertion(source) && draft.oauthFile.trim() === ''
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
        isStored={storedSecrets?.oauthSecret === true && draft.savedTokenFrom === source}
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

/** The claims and the algorithm of the assertion, which is a JWT that the client signs and sends to the token endpoint. */
function AssertionFields({ draft: { assertion }, change }: FieldsProps) {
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

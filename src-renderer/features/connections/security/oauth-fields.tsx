// The OAUTHBEARER fields of the connection dialog. `draft` is the form's unsaved state, and `problems` has the error message of each
// invalid field. Which fields appear depends on the token source, `draft.tokenFrom`. For example:
// - `command` runs a command that prints a token, and has a field for that command.
// - `refresh-token` sends a secret to a token endpoint, and has fields for the endpoint, the scope and the secret.
// - `jwt-bearer` sends an assertion (a signed JWT) instead. Its secret is the private key, and it also has fields for the JWT's claims.
import { useState } from 'react'
import { listTokenFiles } from '../../../../src-main/contract/views/app.ts'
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
import type { FieldsProps } from '../dialog/draft.ts'
import { AssertionFields, OauthSecretFields } from './oauth-secret-fields.tsx'

const tokenSources = Object.entries(oauthTexts.sources).map(([value, texts]) => ({ value: value as TokenSource, ...texts }))

export function OauthFields(props: FieldsProps) {
  const { draft, change, problems } = props
  const { tokenFrom: source } = draft
  return (
    <>
      <SourceChoice {...props} />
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
      {usesEndpoint(source) && <EndpointFields {...props} />}
      {usesOauthSecret(source) && <OauthSecretFields {...props} />}
      {usesAssertion(source) && <AssertionFields {...props} />}
      <FileConsent {...props} />
      <AdvancedOauthFields draft={draft} change={change} problems={problems} />
    </>
  )
}

/** Selects the token source. A cloud provider's CLI is run only after the user has allowed that with a checkbox. */
function SourceChoice({ draft, change, problems }: FieldsProps) {
  const { tokenFrom: source } = draft
  return (
    <>
      <div className={styles.choices}>
        <Select
          label={dialogTexts.signIn.tokenFrom}
          value={source}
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
    </>
  )
}

/** The URL of the token endpoint, and the scope to request. */
function EndpointFields({ draft, change, problems }: FieldsProps) {
  // Only an Azure managed identity has no scope. It gets its token from the Instance Metadata Service (IMDS), with parameters in the URL.
  const hasScope = usesScope(draft.tokenFrom)
  return (
    <div className={hasScope ? styles.pair : undefined}>
      <TextField
        label={dialogTexts.signIn.endpoint}
        mono
        value={draft.tokenUrl}
        onChange={tokenUrl => change({ tokenUrl })}
        placeholder={hasScope ? 'https://login.example.com/oauth2/token' : oauthTexts.imdsExample}
        error={problems.tokenUrl}
      />
      {hasScope && (
        <TextField
          label={dialogTexts.signIn.scope}
          value={draft.scope}
          onChange={scope => change({ scope })}
          placeholder={dialogTexts.signIn.none}
        />
      )}
    </div>
  )
}

/**
 * Asks for permission to read the token or key files that the settings name. Their content leaves this computer, so only the user can
 * allow that, and never a pasted configuration.
 */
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

/** These settings are rarely needed, so they are collapsed unless one of them has a value. */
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

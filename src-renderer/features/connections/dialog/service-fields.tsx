import { useState } from 'react'
import { Checkbox, TextArea, TextField } from '../../../widgets/controls/fields.tsx'
import styles from '../connections.module.css'
import { dialogTexts } from './dialog-texts.ts'
import { usesAwsProfile } from '../security/sasl-draft.ts'
import { SecretField } from './secret-field.tsx'
import type { FieldsProps } from './draft.ts'
import { isStored, type RegistryOauthDraft, type SecretPart, type Service, type ServiceTextField } from './service-draft.ts'
import { Select } from '../../../widgets/controls/select.tsx'

const { glue: words, signIn } = dialogTexts

const keySources = [
  { value: 'default', label: signIn.fromChain, hint: signIn.fromChainHint },
  { value: 'profile', label: signIn.fromProfile, hint: signIn.fromProfileHint },
  { value: 'environment', label: signIn.fromEnvironment, hint: signIn.fromEnvironmentHint },
  { value: 'brokers', label: words.fromBrokers, hint: words.fromBrokersHint },
] as const

/** The fields for the AWS Glue Schema Registry. The others appear once a region is entered. */
export function GlueFields({ draft, change, problems }: Pick<FieldsProps, 'draft' | 'change' | 'problems'>) {
  const isUsed = draft.glueRegion !== ''
  return (
    <fieldset className={styles.group}>
      <legend>{words.title}</legend>
      <div className={styles.pair}>
        <TextField
          label={words.region}
          mono
          value={draft.glueRegion}
          onChange={glueRegion => change({ glueRegion })}
          placeholder={dialogTexts.service.none}
          error={problems.glueRegion}
        />
        {isUsed && (
          <TextField
            label={words.endpoint}
            mono
            value={draft.glueEndpoint}
            onChange={glueEndpoint => change({ glueEndpoint })}
            placeholder={words.endpointPlaceholder}
            error={problems.glueEndpoint}
          />
        )}
      </div>
      {isUsed && <GlueKeys draft={draft} change={change} />}
    </fieldset>
  )
}

const GlueKeys = ({ draft, change }: Pick<FieldsProps, 'draft' | 'change'>) => (
  <div className={styles.beside}>
    <Select
      label={words.keysFrom}
      value={draft.glueCredentials}
      options={keySources}
      onChange={glueCredentials => change({ glueCredentials })}
    />
    {usesAwsProfile(draft.glueCredentials) && (
      <TextField
        label={words.profile}
        hideLabel
        value={draft.glueProfile}
        onChange={glueProfile => change({ glueProfile })}
        placeholder={draft.glueCredentials === 'profile' ? 'default' : signIn.firstProfile}
      />
    )}
  </div>
)

const shared = dialogTexts.service

interface ServiceProps extends Omit<FieldsProps, 'storePasswords'> {
  readonly service: Service
}

const textField = ({ service, draft, change, problems }: ServiceProps, part: ServiceTextField) => ({
  label: dialogTexts[service].labels[part],
  value: draft[`${service}${part}`],
  onChange: (text: string) => change({ [`${service}${part}`]: text }),
  error: problems[`${service}${part}`],
})

const secretField = ({ service, draft, change, problems, storedSecrets }: ServiceProps, part: SecretPart) => ({
  label: dialogTexts[service].labels[part],
  value: draft[`${service}${part}`],
  isStored: isStored(storedSecrets, service, part),
  onChange: (secret: object) => change({ [`${service}${part}`]: secret }),
  error: problems[`${service}${part}`],
})

/** Most services need only a URL, a user and a password. The other fields stay collapsed unless one of them is set. */
export function ServiceFields(props: ServiceProps) {
  const { service, draft } = props
  const hasMore = hasAdvancedSettings(props)
  const [isOpen, setOpen] = useState(hasMore)
  return (
    <fieldset className={styles.group}>
      <legend>{dialogTexts[service].title}</legend>
      <div className={styles.triple}>
        <TextField {...textField(props, 'Url')} mono placeholder={shared.none} />
        <TextField {...textField(props, 'Username')} placeholder={shared.none} />
        <SecretField {...secretField(props, 'Password')} />
      </div>
      {draft[`${service}Url`] !== '' && (
        <details className={styles.more} open={isOpen || hasMore} onToggle={event => setOpen(event.currentTarget.open)}>
          <summary>{shared.more}</summary>
          <TokenAndTrustFields {...props} />
          {service === 'registry' && <RegistryOauthFields {...props} />}
          <div className={styles.pair}>
            <TextArea {...textField(props, 'CertificatePem')} rows={2} placeholder={shared.certificatePlaceholder} />
            <SecretField {...secretField(props, 'KeyPem')} rows={2} />
          </div>
          <div className={styles.triple}>
            <TextField {...textField(props, 'ProxyUrl')} mono placeholder={shared.proxyPlaceholder} />
            <TextField {...textField(props, 'ProxyUsername')} placeholder={shared.none} />
            <SecretField {...secretField(props, 'ProxyPassword')} />
          </div>
        </details>
      )}
    </fieldset>
  )
}

const hasAdvancedSettings = ({ service, draft, storedSecrets }: ServiceProps): boolean =>
  (['CaPem', 'CertificatePem', 'ProxyUrl'] as const).some(part => draft[`${service}${part}`] !== '') ||
  (['Token', 'KeyPem'] as const).some(part => draft[`${service}${part}`].text !== '' || isStored(storedSecrets, service, part)) ||
  (service === 'registry' && draft.registryTokenUrl !== '') ||
  !draft[`${service}Verify`]

/** The other fields appear once an endpoint is entered. */
function RegistryOauthFields({ draft, change, problems, storedSecrets }: ServiceProps) {
  const labels = dialogTexts.registry.oauth
  const field = (name: keyof RegistryOauthDraft) => ({
    label: labels[name],
    value: draft[name],
    onChange: (text: string) => change({ [name]: text }),
    error: problems[name],
  })
  return (
    <>
      <TextField {...field('registryTokenUrl')} mono placeholder={shared.none} hint={labels.hint} />
      {draft.registryTokenUrl !== '' && (
        <div className={styles.triple}>
          <TextField {...field('registryClientId')} />
          <SecretField
            label={labels.clientSecret}
            value={draft.registryClientSecret}
            isStored={storedSecrets?.registryClientSecret === true}
            onChange={registryClientSecret => change({ registryClientSecret })}
            error={problems.registryClientSecret}
          />
          <TextField {...field('registryScope')} placeholder={shared.none} />
        </div>
      )}
    </>
  )
}

function TokenAndTrustFields(props: ServiceProps) {
  const { service, draft, change } = props
  const hasBoth = draft[`${service}Username`] !== '' && draft[`${service}Token`].text !== ''
  const isVerified = draft[`${service}Verify`]
  return (
    <div className={styles.pair}>
      <SecretField {...secretField(props, 'Token')} error={hasBoth ? shared.userOrToken : undefined} />
      <div className={styles.stacked}>
        <TextArea {...textField(props, 'CaPem')} rows={2} placeholder={shared.trustedPlaceholder} />
        <Checkbox
          label={dialogTexts[service].verify}
          checked={isVerified}
          onChange={isOn => change({ [`${service}Verify`]: isOn })}
        />
        {!isVerified && (
          <span className="bad" role="alert">
            {dialogTexts[service].unverified}
          </span>
        )}
      </div>
    </div>
  )
}

import { useState } from 'react'
import { Checkbox, TextArea, TextField } from '../../widgets/fields.tsx'
import styles from './connections.module.css'
import { dialogTexts } from './dialog-texts.ts'
import { SecretField } from './secret-field.tsx'
import type { FieldsProps } from './security-fields.tsx'
import { isKept, type SecretPart, type Service, type ServiceTextField } from './service-draft.ts'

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

const secretField = ({ service, draft, change, problems, kept }: ServiceProps, part: SecretPart) => ({
  label: dialogTexts[service].labels[part],
  value: draft[`${service}${part}`],
  isKept: isKept(kept, service, part),
  onChange: (secret: object) => change({ [`${service}${part}`]: secret }),
  error: problems[`${service}${part}`],
})

/** Most services need an address, a user and a password. The other fields are folded until one of them is set. */
export function ServiceFields(props: ServiceProps) {
  const { service, draft } = props
  const hasMore = isMoreSet(props)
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
          <SignIn {...props} />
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

const isMoreSet = ({ service, draft, kept }: ServiceProps): boolean =>
  (['CaPem', 'CertificatePem', 'ProxyUrl'] as const).some(part => draft[`${service}${part}`] !== '') ||
  (['Token', 'KeyPem'] as const).some(part => draft[`${service}${part}`].text !== '' || isKept(kept, service, part)) ||
  !draft[`${service}Verify`]

function SignIn(props: ServiceProps) {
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

import { Checkbox, TextField } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import styles from '../connections.module.css'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import type { KerberosDraft } from './kerberos-draft.ts'

const words = dialogTexts.kerberos

interface KerberosFieldsProps {
  readonly draft: KerberosDraft
  readonly change: (patch: Partial<KerberosDraft>) => void
  readonly problems: Partial<Record<keyof KerberosDraft, string>>
}

const ticketSources: readonly { readonly value: KerberosDraft['ticketFrom']; readonly label: string; readonly hint: string }[] = [
  { value: 'cache', label: words.fromCache, hint: words.fromCacheHint },
  { value: 'keytab', label: words.fromKeytab, hint: words.fromKeytabHint },
  { value: 'either', label: words.fromEither, hint: words.fromEitherHint },
]

export function KerberosFields({ draft, change, problems }: KerberosFieldsProps) {
  const field = (name: Exclude<keyof KerberosDraft, 'ticketFrom' | 'resolvesAliases'>, label: string, placeholder: string) => (
    <TextField
      key={name}
      label={label}
      mono
      value={draft[name]}
      onChange={text => change({ [name]: text })}
      placeholder={placeholder}
      error={problems[name]}
    />
  )
  const usesKeytab = draft.ticketFrom !== 'cache'
  return (
    <>
      <div className={styles.choices}>
        <Select
          label={words.ticketFrom}
          value={draft.ticketFrom}
          options={ticketSources}
          onChange={ticketFrom => change({ ticketFrom })}
        />
        <Checkbox
          label={words.resolvesAliases}
          checked={draft.resolvesAliases}
          onChange={resolvesAliases => change({ resolvesAliases })}
        />
      </div>
      <div className={styles.pair}>
        {draft.ticketFrom !== 'keytab' && field('ticketCache', words.ticketCache, words.systemDefault)}
        {usesKeytab && field('keytab', words.keytab, '/etc/security/keytabs/app.keytab')}
        {field('principal', words.principal, usesKeytab ? 'app@EXAMPLE.COM' : words.anyPrincipal)}
        {field('serviceName', words.serviceName, 'kafka')}
        {field('kerberosConfigFile', words.configFile, words.systemDefault)}
      </div>
    </>
  )
}

import { useState } from 'react'
import type { TunnelSecretName, SshHop } from '../../../../src-main/contract/views/tunnels.ts'
import { TextArea, TextField } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import styles from '../connections.module.css'
import { hasJumpHost, secretNamesByHop, type SshHostDraft } from './tunnel-draft.ts'
import { tunnelTexts } from './tunnel-texts.ts'
import { SecretField } from './secret-field.tsx'
import type { FieldsProps } from './draft.ts'

type Props = Pick<FieldsProps, 'draft' | 'change' | 'problems' | 'storedSecrets'>

/**
 * The part of the connection dialog for brokers that cannot be reached directly: a tunnel, and mappings from advertised addresses to
 * reachable ones. It is collapsed by default, because most connections need neither.
 */
export function TunnelFields(props: Props) {
  const { draft, change, problems } = props
  const [isOpen, setOpen] = useState(false)
  const isConfigured = draft.tunnel !== 'none' || draft.mappings !== ''
  return (
    <details className={styles.more} open={isOpen || isConfigured} onToggle={event => setOpen(event.currentTarget.open)}>
      <summary>{tunnelTexts.open}</summary>
      <div className={styles.group}>
        <div className={styles.choices}>
          <Select
            label={tunnelTexts.tunnel}
            value={draft.tunnel}
            options={tunnelTexts.tunnels}
            onChange={tunnel => change({ tunnel })}
          />
        </div>
        {draft.tunnel === 'openssh' && <OpenSshFields {...props} />}
        {draft.tunnel === 'ssh' && <SshFields {...props} />}
        {draft.tunnel === 'socks' && <SocksFields {...props} />}
        {draft.tunnel === 'kubectl' && <KubectlFields {...props} />}
        <TextArea
          label={tunnelTexts.mappings}
          rows={2}
          value={draft.mappings}
          onChange={mappings => change({ mappings })}
          placeholder={tunnelTexts.mappingsPlaceholder}
          hint={tunnelTexts.mappingsHint}
          error={problems.mappings}
        />
      </div>
    </details>
  )
}

/** A password or passphrase. The UI never gets stored secrets: `storedSecrets.route` only lists the names of those for the tunnel. */
const TunnelSecretField = ({
  name,
  label,
  draft,
  change,
  storedSecrets,
}: Props & { readonly name: TunnelSecretName; readonly label: string }) => (
  <SecretField
    label={label}
    value={draft[name]}
    isStored={storedSecrets?.route?.includes(name) === true}
    onChange={value => change({ [name]: value })}
  />
)

/** For a tunnel through the system's `ssh` command. */
const OpenSshFields = ({ draft, change, problems }: Props) => (
  <TextField
    label={tunnelTexts.destination}
    mono
    value={draft.sshDestination}
    onChange={sshDestination => change({ sshDestination })}
    placeholder={tunnelTexts.destinationPlaceholder}
    hint={tunnelTexts.destinationHint}
    error={problems.sshDestination}
  />
)

/** For a tunnel through the app's own SSH client. */
const SshFields = (props: Props) => (
  <>
    <SshHostFields hop="server" {...props} />
    <SshHostFields hop="jump" {...props} />
    <TextField
      label={tunnelTexts.knownHosts}
      mono
      value={props.draft.knownHostsFile}
      onChange={knownHostsFile => props.change({ knownHostsFile })}
      placeholder={tunnelTexts.knownHostsPlaceholder}
    />
  </>
)

/** The fields of the SSH server or of the optional jump host. A jump host shows only its address field until that is filled in. */
function SshHostFields({ hop, ...props }: Props & { readonly hop: SshHop }) {
  const host = props.draft[hop]
  const labels = tunnelTexts[hop]
  const change = (patch: Partial<SshHostDraft>) => props.change({ [hop]: { ...host, ...patch } })
  const buildFieldProps = (name: 'address' | 'username' | 'keyFile') => ({
    label: labels[name],
    value: host[name],
    onChange: (text: string) => change({ [name]: text }),
    error: props.problems[`${hop}.${name}`],
  })
  const isHostUsed = hop === 'server' || hasJumpHost(props.draft)
  return (
    <>
      <div className={styles.triple}>
        <TextField {...buildFieldProps('address')} mono placeholder={hop === 'jump' ? tunnelTexts.none : 'host:22'} />
        {isHostUsed && <TextField {...buildFieldProps('username')} />}
        {isHostUsed && (
          <div className={styles.verify}>
            <Select
              label={labels.signIn}
              value={host.signIn}
              options={tunnelTexts.signIns}
              onChange={signIn => change({ signIn })}
            />
          </div>
        )}
      </div>
      {isHostUsed && host.signIn !== 'agent' && (
        <div className={styles.pair}>
          {host.signIn === 'key' && (
            <TextField {...buildFieldProps('keyFile')} mono placeholder={tunnelTexts.keyFilePlaceholder} />
          )}
          {host.signIn === 'key' && (
            <TunnelSecretField name={secretNamesByHop[hop].passphrase} label={labels.passphrase} {...props} />
          )}
          {host.signIn === 'password' && (
            <TunnelSecretField name={secretNamesByHop[hop].password} label={labels.password} {...props} />
          )}
        </div>
      )}
      {isHostUsed && host.fingerprint !== null && (
        <p className="muted">
          {tunnelTexts.accepted} <code className="mono">{host.fingerprint}</code>{' '}
          <button type="button" className={styles.forget} onClick={() => change({ fingerprint: null })}>
            {tunnelTexts.forgetKey}
          </button>
        </p>
      )}
    </>
  )
}

function SocksFields(props: Props) {
  const { draft, change, problems } = props
  return (
    <div className={styles.triple}>
      <TextField
        label={tunnelTexts.socks.address}
        mono
        value={draft.socksAddress}
        onChange={socksAddress => change({ socksAddress })}
        placeholder="host:1080"
        error={problems.socksAddress}
      />
      <TextField
        label={tunnelTexts.socks.username}
        value={draft.socksUsername}
        onChange={socksUsername => change({ socksUsername })}
        placeholder={tunnelTexts.none}
      />
      <TunnelSecretField name="socksPassword" label={tunnelTexts.socks.password} {...props} />
    </div>
  )
}

const KubectlFields = ({ draft, change, problems }: Props) => (
  <>
    <div className={styles.pair}>
      <TextField
        label={tunnelTexts.context}
        value={draft.kubeContext}
        onChange={kubeContext => change({ kubeContext })}
        placeholder={tunnelTexts.contextPlaceholder}
      />
      <TextField
        label={tunnelTexts.namespace}
        value={draft.kubeNamespace}
        onChange={kubeNamespace => change({ kubeNamespace })}
        placeholder={tunnelTexts.namespacePlaceholder}
        error={problems.kubeNamespace}
      />
    </div>
    <p className="muted">{tunnelTexts.kubectlHint}</p>
  </>
)

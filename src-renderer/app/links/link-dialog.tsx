import { useState } from 'react'
import { ConnectionDialog } from '../../features/connections/dialog/connection-dialog.tsx'
import type { ConnectionDraft } from '../../features/connections/dialog/draft.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { closeLink, type LinkRequest, openLinkIn, type RequiredSecurity, usePendingLink } from './follow-link.ts'

/** Asks in which connection to open a link, or says why none can show it. */
export function LinkDialog() {
  const request = usePendingLink(state => state.request)
  return request && <ConnectionChoice key={JSON.stringify(request.link)} request={request} />
}

/** No connection has this id. */
const newConnection = 'new'
const addLabel = 'Add connection…'

const securityNames: Readonly<Record<RequiredSecurity['protocol'], string>> = {
  plaintext: 'no security',
  tls: 'TLS',
  'sasl-plaintext': 'SASL authentication',
  'sasl-tls': 'TLS and SASL authentication',
}

/** In order of preference. Those that use the computer's own credentials come last. */
const mechanisms: readonly ConnectionDraft['mechanism'][] = [
  'SCRAM-SHA-512',
  'SCRAM-SHA-256',
  'PLAIN',
  'OAUTHBEARER',
  'AWS_MSK_IAM',
  'GSSAPI',
]

interface AddConnectionProps {
  readonly request: LinkRequest
  readonly required: RequiredSecurity | undefined
  readonly onClose: () => void
}

/** The connection form, filled in with what is known about the link's cluster. Saving it opens the link. */
function AddConnection({ request, required, onClose }: AddConnectionProps) {
  const mechanism = mechanisms.find(name => required?.mechanisms.includes(name))
  return (
    <ConnectionDialog
      view={undefined}
      initial={{
        bootstrap: request.link.bootstrap.join(', '),
        ...(required && { protocol: required.protocol }),
        ...(mechanism && { mechanism }),
      }}
      startsWithPaste={false}
      onSaved={id => void openLinkIn(request, { id, clusterId: undefined })}
      onClose={onClose}
    />
  )
}

function ConnectionChoice({ request }: { readonly request: LinkRequest }) {
  const { link, chosen, candidates, offersConnecting, explanation, pattern } = request
  const { isConnecting = false, problem, required } = usePendingLink()
  const [isAdding, setAdding] = useState(false)
  const options = [
    ...candidates.map(({ id, name, bootstrap }) => ({ value: id, label: name, hint: bootstrap[0] ?? '' })),
    ...(offersConnecting ? [{ value: newConnection, label: `${link.bootstrap[0]} (new, read-only)` }] : []),
  ]
  const [value, setValue] = useState(chosen?.id ?? request.suggested?.id ?? (offersConnecting ? newConnection : null))
  const known = candidates.find(({ id }) => id === value)
  const dialog = { title: `Open ${request.title}`, isOpen: true, onClose: closeLink, closesWithoutAsking: true }
  if (isAdding) return <AddConnection request={request} required={required} onClose={() => setAdding(false)} />
  if (options.length === 0)
    return (
      <Dialog {...dialog} actions={<Button onClick={closeLink}>Close</Button>}>
        <p>{explanation}</p>
      </Dialog>
    )
  const mustAdd = value === newConnection && required !== undefined
  const newAction = mustAdd ? addLabel : 'Connect read-only'
  const action = value === newConnection ? newAction : 'Open'
  return (
    <FormDialog
      {...dialog}
      action={isConnecting ? 'Connecting…' : action}
      disabled={isConnecting || value === null}
      onSubmit={() => (mustAdd ? setAdding(true) : void openLinkIn(request, known))}
    >
      {chosen === undefined && <p>{explanation}</p>}
      {pattern !== undefined && (
        <p>
          The link selects topics by the regular expression <code>{pattern}</code>.
        </p>
      )}
      {candidates.length > 0 && (
        <Select
          label="Connection"
          placeholder="Try another connection"
          value={value}
          options={options}
          onChange={setValue}
          disabled={isConnecting}
        />
      )}
      {mustAdd && (
        <p role="alert" className="warn">
          This cluster requires {securityNames[required.protocol]}. Add a connection to open the link.
        </p>
      )}
      {value === newConnection && !mustAdd && (
        <p className="muted">
          If the cluster needs TLS, credentials or a tunnel:{' '}
          <Button disabled={isConnecting} onClick={() => setAdding(true)}>
            {addLabel}
          </Button>
        </p>
      )}
      {problem !== undefined && (
        <p role="alert" className="warn">
          {problem}
        </p>
      )}
    </FormDialog>
  )
}

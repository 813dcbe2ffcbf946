import { useState } from 'react'
import { bridge } from '../../bridge/bridge.ts'
import { useConnection } from '../../common/connections.ts'
import { editConnection } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/button.tsx'
import { TextField } from '../../widgets/fields.tsx'
import { EmptyState } from '../../widgets/states.tsx'
import { useAction } from '../../widgets/use-action.ts'
import styles from './connect.module.css'
import { texts } from './texts.ts'

const words = texts.address

/** Most workers need nothing but their address, so it can be entered here. */
export function NoAddress({ connection }: { readonly connection: string }) {
  const [typed, setTyped] = useState('')
  const saving = useAction(() => {
    const address = typed.trim() || words.placeholder
    return bridge.call('connections.update', {
      connection,
      connect: { url: address.includes('://') ? address : `http://${address}` },
    })
  })
  if (useConnection(connection)?.kind === 'directory') return <EmptyState title={words.directory} />
  const form = (
    <form
      className={styles.address}
      onSubmit={event => {
        event.preventDefault()
        void saving.run()
      }}
    >
      <TextField
        {...{ label: words.label, hideLabel: true, mono: true, placeholder: words.placeholder, value: typed, onChange: setTyped }}
        error={saving.failure?.message.replace('connect.url:', 'The address')}
      />
      <Button tone="primary" submits>
        {words.use}
      </Button>
      <Button onClick={() => editConnection(connection)}>{words.more}</Button>
    </form>
  )
  return (
    <EmptyState title={words.title} actions={form}>
      {words.detail}
    </EmptyState>
  )
}

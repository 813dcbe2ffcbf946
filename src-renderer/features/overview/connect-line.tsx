import { Copy, Lock } from 'lucide-react'
import type { ReactNode } from 'react'
import { create } from 'zustand'
import { useCall } from '../../bridge/use-call.ts'
import { useLocalOf } from '../../common/cluster/local-cluster.ts'
import { openWithAction } from '../../navigation/page-actions.ts'
import { isText, useRemembered } from '../../preferences/use-remembered.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { CodeBlock } from '../../widgets/display/code-block.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import styles from './overview.module.css'
import { texts } from './texts.ts'

const words = texts.connect

/** Whether the example code dialog is open. Other pages can open it. */
export const useClientCode = create<{ readonly isOpen: boolean }>(() => ({ isOpen: false }))
const setOpen = (isOpen: boolean) => useClientCode.setState({ isOpen })

/** Shows the bootstrap address on one line, with links to example code for each language. */
export function ConnectLine({ connection, bootstrap }: { readonly connection: string; readonly bootstrap: string }) {
  const snippets = useCall('cluster.snippets', { connection })
  const [, choose] = useRemembered('overview.snippet', 'java', isText)
  const secured = useLocalOf(connection)?.secured
  return (
    <section className={styles.line} aria-label={words.title}>
      <h2>{words.title}</h2>
      {secured !== bootstrap && <Address bootstrap={bootstrap} copyLabel={words.copyAddress} />}
      {secured !== undefined && (
        <Address bootstrap={secured} copyLabel={words.copySecured}>
          <IconButton
            label={words.secured}
            onClick={() => openWithAction({ kind: 'access', connection }, 'show-client-settings')}
          >
            <Lock className="good" aria-hidden />
          </IconButton>
        </Address>
      )}
      <span className="grow" />
      <span className="muted">{words.codeFor}</span>
      {snippets.data?.map(({ id, title }) => (
        <button
          key={id}
          type="button"
          className={styles.textLink}
          onClick={() => {
            choose(id)
            setOpen(true)
          }}
        >
          {title}
        </button>
      ))}
      <ClientCode connection={connection} />
    </section>
  )
}

interface AddressProps {
  readonly bootstrap: string
  readonly copyLabel: string
  /** Rendered before the address. */
  readonly children?: ReactNode
}

/** Shows only the first broker, but copies the whole list. */
const Address = ({ bootstrap, children, copyLabel }: AddressProps) => (
  <span className={styles.address}>
    {children}
    <code className="cut" title={bootstrap}>
      {bootstrap.split(',')[0]}
    </code>
    <IconButton label={copyLabel} onClick={() => void copyText(bootstrap, words.addressCopied)}>
      <Copy aria-hidden />
    </IconButton>
  </span>
)

/** Shows example client code in the most recently selected language. */
function ClientCode({ connection }: { readonly connection: string }) {
  const isOpen = useClientCode(state => state.isOpen)
  const snippets = useCall('cluster.snippets', isOpen ? { connection } : null)
  const [chosen, choose] = useRemembered('overview.snippet', 'java', isText)
  return (
    <Dialog title={words.title} isOpen={isOpen} onClose={() => setOpen(false)} widthPx={820}>
      <Loaded state={snippets} lines={4}>
        {list => {
          const shown = list.find(snippet => snippet.id === chosen) ?? list[0]
          if (shown === undefined) return <p className="muted">{words.noSnippets}</p>
          return (
            <>
              <div className={styles.snippetBar}>
                <SubTabs
                  label={words.language}
                  tabs={list.map(({ id, title }) => ({ value: id, label: title }))}
                  value={shown.id}
                  onChange={choose}
                />
                <span className="grow" />
                <Button tone="primary" onClick={() => void copyText(shown.code, words.snippetCopied(shown.title))}>
                  <Copy aria-hidden />
                  {words.copySnippet}
                </Button>
              </div>
              <div className={styles.snippet}>
                <CodeBlock label={words.snippet(shown.title)} code={shown.code} language={shown.language} />
              </div>
              {shown.note !== null && <p className="muted">{shown.note}</p>}
            </>
          )
        }}
      </Loaded>
    </Dialog>
  )
}

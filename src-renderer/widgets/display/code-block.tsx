import { Copy } from 'lucide-react'
import { useMemo } from 'react'
import { IconButton } from '../controls/button.tsx'
import { copyText } from '../input/clipboard.ts'
import { codeTokens } from './code-tokens.ts'
import styles from './code-block.module.css'
import { texts } from '../texts.ts'

export interface CodeBlockProps {
  /** Accessible name. */
  readonly label: string
  readonly code: string
  /** `java`, `python`, `yaml` … */
  readonly language: string
}

/** A short code example, without an editor. */
export function CodeBlock({ label, code, language }: CodeBlockProps) {
  const tokens = useMemo(() => codeTokens(code, language), [code, language])
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls, so the keyboard must reach it
    <pre className={styles.code} tabIndex={0} aria-label={label}>
      {tokens.map(({ kind, text }, index) => (
        // oxlint-disable-next-line react/no-array-index-key -- tokens have no other identity, and never move
        <span key={index} className={styles[kind]}>
          {text}
        </span>
      ))}
    </pre>
  )
}

/** A command or a few lines of code with a copy button. */
export const CopyableCode = ({ label, text }: { readonly label: string; readonly text: string }) => (
  <div className={styles.copyable}>
    <code className="mono">{text}</code>
    <IconButton label={texts.copyNamed(label)} onClick={() => void copyText(text)}>
      <Copy aria-hidden />
    </IconButton>
  </div>
)

import styles from './access.module.css'
import { texts } from './texts.ts'

/** What a change will do, as commands of Kafka's tools. */
export const Preview = ({ commands }: { readonly commands: readonly string[] }) => (
  <div className={styles.preview}>
    <b>{texts.preview}</b>
    <pre>{commands.join('\n')}</pre>
  </div>
)

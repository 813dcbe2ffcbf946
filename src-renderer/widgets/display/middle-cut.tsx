import styles from './middle-cut.module.css'

/** Enough for the number in a Streams topic, as in `…0003-repartition`. */
const endLength = 16

/** A name that loses its middle if there is too little room, because long names often differ only at the end. */
export function MiddleCut({ name }: { readonly name: string }) {
  if (name.length < 2 * endLength) return name
  return (
    <span className={styles.name} title={name}>
      <span className="cut">{name.slice(0, -endLength)}</span>
      <span>{name.slice(-endLength)}</span>
    </span>
  )
}

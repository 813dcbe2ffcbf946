import type { ExperimentView } from '../../../../src-main/contract/views/labs.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import styles from './experiment-page.module.css'
import { texts } from './texts.ts'

interface PredictionProps {
  readonly choices: ExperimentView['choices']
  readonly onPredict: (choice: string) => void
}

/** Lets the user predict the outcome, which starts the run. */
export const Prediction = ({ choices, onPredict }: PredictionProps) => (
  <div className={styles.choices} role="group" aria-label={texts.predict}>
    {choices.map(({ id, text }) => (
      <Button key={id} onClick={() => onPredict(id)}>
        {text}
      </Button>
    ))}
  </div>
)

import { configureGlobal } from 'fast-check'

// Properties try the same inputs in every run, so that a run fails only because of a change. `PROPERTY_SEED=7` tries others.
configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) })

// A duration, or a time that is computed from a field, working days or months.
import { useContext, type ReactNode } from 'react';
import { valueAt, type Path } from '../../diagram/graph';
import { pathWords } from '../../diagram/words';
import { useDesigner } from '../context';
import { RemoveButton } from '../controls/Builder';
import { FieldPicker } from '../controls/FieldPicker';
import type { DataField } from '../data/available';
import { isDate } from '../data/conditions';
import { parseDate, parseDuration } from '../data/literals';
import {
  MOMENT_UNITS,
  momentFrom,
  momentText,
  parseMoment,
  typedMoment,
  type Moment,
  type MomentUse,
} from '../data/moments';
import { useFields } from '../data/useFields';
import { setValue } from '../edit/actions';
import { EditError } from '../edit/source';
import {
  ChoiceField,
  FormContext,
  TextField,
  ValueField,
  withField,
  type ValueFieldProps,
} from './fields';

export const PERIOD_EXAMPLES = '2 hours, 3 working days or 1 month';

const ZONES = Intl.supportedValuesOf('timeZone');

/** A date needs a time of day: a wait ends in the morning, and a deadline with the day. */
function timeFor({ format }: DataField, use: MomentUse): string {
  if (format !== 'date') return '';
  return use === 'timeout' ? '23:59' : '09:00';
}

export function timePicking(use: MomentUse) {
  const toExpression = (field: DataField) =>
    isDate(field.format)
      ? momentText(momentFrom(field.path, { time: timeFor(field, use) }), use).slice(3, -2)
      : field.path;
  return { place: 'task', types: ['string'], replaces: true, toExpression } as const;
}

export function periodOf(text: string, use: MomentUse): string {
  const moment = typedMoment(text);
  return moment ? momentText(moment, use) : parseDuration(text);
}

function matching(text: string, pattern: RegExp, remedy: string): string {
  if (!pattern.test(text.trim())) throw new EditError(remedy);
  return text.trim();
}

interface MomentProps {
  label: string;
  path: Path;
  moment: Moment & { use: MomentUse };
  /** It counts forwards from now, because a repeated wait for a past time would never pause. */
  isInterval?: boolean;
  children?: ReactNode;
}

export function MomentFields({ label, path, moment, isInterval, children }: MomentProps) {
  const { attempt } = useDesigner();
  const { task } = useContext(FormContext);
  const { from, count, unit, holidays, time, zone, use } = moment;
  const field = useFields(task, 'task').data?.fields.find((each) => each.path === from);
  const write = (change: Partial<Moment>) =>
    setValue(path, momentText({ ...moment, ...change }, use));
  const sign = count < 0 ? -1 : 1;
  const timeOf = (text: string) =>
    text.trim() === '' && field?.format !== 'date'
      ? ''
      : matching(
          text,
          /^([01]?\d|2[0-3]):[0-5]\d$/,
          'Enter a time such as 09:00 or 17:30.',
        ).padStart(5, '0');
  return (
    <div className="switch-case stack" role="group" aria-label={label}>
      <span className="builder-label">{label}</span>
      <div className="builder-row moment">
        <TextField
          label="Number"
          value={String(Math.abs(count))}
          toAction={(text) =>
            write({ count: sign * Number(matching(text, /^\d{1,4}$/, 'Enter a whole number.')) })
          }
        />
        <ChoiceField
          label="Unit"
          value={unit}
          options={Object.entries(MOMENT_UNITS).map(([key, name]) => [key, `${name}s`])}
          toAction={(chosen) => write({ unit: chosen as Moment['unit'] })}
        />
        {!isInterval && (
          <>
            <ChoiceField
              label="Direction"
              value={String(sign)}
              options={[
                ['1', 'after'],
                ['-1', 'before'],
              ]}
              toAction={(chosen) => write({ count: Number(chosen) * (Math.abs(count) || 1) })}
            />
            <FieldPicker
              task={task}
              picking={timePicking(use)}
              icon="search"
              title="Pick the date to count from"
              onPick={(next) =>
                attempt(() =>
                  withField(next, write({ from: next.path, time: time || timeFor(next, use) })),
                )
              }
            >
              <span className="truncate">{from === 'now' ? 'Now' : pathWords(from, task)}</span>
            </FieldPicker>
          </>
        )}
      </div>
      <div className="field-pair">
        {use !== 'day' && (
          <TextField
            label="Time of day"
            placeholder="The same"
            value={time}
            toAction={(text) => write({ time: timeOf(text) })}
          />
        )}
        <TextField
          label="Time zone"
          value={zone}
          suggestions={ZONES}
          toAction={(text) =>
            write({ zone: matching(text, /^[\w/+:-]+$/, 'Enter a zone such as Europe/Berlin.') })
          }
        />
      </div>
      {unit === 'workdays' && (
        <TextField
          label="Holidays"
          placeholder="2030-12-25, 2031-01-01"
          hint="Working days are Monday to Friday, except these dates."
          value={holidays.join(', ')}
          toAction={(text) => write({ holidays: (text.match(/[^\s,;]+/g) ?? []).map(parseDate) })}
        />
      )}
      {field?.isOptional && (
        <div className="field-hint">The task fails if this field is missing.</div>
      )}
      {children}
    </div>
  );
}

export function TimeField({
  use,
  isInterval,
  ...props
}: ValueFieldProps & { use: MomentUse; isInterval?: boolean }) {
  const path = [...props.base, ...props.path];
  const moment = parseMoment(valueAt(useDesigner().source.value, path));
  if (moment)
    return (
      <MomentFields label={props.label} path={path} moment={moment} isInterval={isInterval}>
        <RemoveButton
          what={`the calculation of ${props.label}`}
          changes={() => setValue(path, 'P1D').changes}
        />
      </MomentFields>
    );
  return (
    <ValueField
      type="duration"
      place={isInterval ? undefined : 'task'}
      placeholder={PERIOD_EXAMPLES}
      picking={timePicking(use)}
      expand={(text) => (typedMoment(text) ? periodOf(text, use) : text)}
      {...props}
    />
  );
}

import type { Schemas } from '../api/client';
import { Checkbox, Field, Select } from '../ui';

export type Choices = Pick<
  Schemas['MigrateRequest'],
  'renewDeadlines' | 'keepApproved' | 'changeApproved' | 'accept' | 'leaveEmpty' | 'skipApprovals'
>;

interface ChoiceProps {
  value: Choices;
  onChange: (changed: Choices) => void;
}

export function DeadlineChoice({ value, onChange }: ChoiceProps) {
  return (
    <Checkbox
      label="Apply the new deadlines, counted from when each wait started"
      checked={value.renewDeadlines ?? false}
      onChange={({ target }) => onChange({ renewDeadlines: target.checked || undefined })}
    />
  );
}

export function InputChoice({ value, onChange }: ChoiceProps) {
  return (
    <Checkbox
      label="Let a task read the result of another task than before"
      checked={value.accept ?? false}
      onChange={({ target }) => onChange({ accept: target.checked || undefined })}
    />
  );
}

export function EmptyChoice({ value, onChange }: ChoiceProps) {
  return (
    <Checkbox
      label="Leave the new required values empty"
      checked={value.leaveEmpty ?? false}
      onChange={({ target }) => onChange({ leaveEmpty: target.checked || undefined })}
    />
  );
}

export function ApprovalChoice({ value, onChange }: ChoiceProps) {
  return (
    <Checkbox
      label="Continue without the new approvals"
      checked={value.skipApprovals ?? false}
      onChange={({ target }) => onChange({ skipApprovals: target.checked || undefined })}
    />
  );
}

export function ApprovedChoice({ value, onChange }: ChoiceProps) {
  return (
    <Field label="If an approved value would change">
      <Select
        value={value.keepApproved ? 'keep' : value.changeApproved ? 'change' : ''}
        onChange={({ target }) =>
          onChange({
            keepApproved: target.value === 'keep' || undefined,
            changeApproved: target.value === 'change' || undefined,
          })
        }
      >
        <option value="">Do not migrate</option>
        <option value="keep">Keep the approved value</option>
        <option value="change">Use the new value, without a new approval</option>
      </Select>
    </Field>
  );
}

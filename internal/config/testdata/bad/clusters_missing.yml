state_file: x
